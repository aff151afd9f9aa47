/** The commit whose manual must run on the working tree, and with which the benchmarks compare. */
export const LAST_RELEASE = '5ebe8015';
