// Runs `ottla check` on a service of each client library. See --help.
import '../test/compat/check-libraries/matrix.ts';
