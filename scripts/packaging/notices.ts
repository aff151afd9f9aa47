// Third-party code whose licence is missing from the npm packages that contain it. Most of it is compiled into the
// addons and the WebAssembly modules. Where the authors offer a choice of licences, the row names the one we use.

export interface Notice {
  readonly components: readonly string[];
  /** An SPDX identifier. */
  readonly license: string;
  readonly copyright: string;
}

const notice = (license: string, copyright: string, ...components: string[]): Notice => ({
  components,
  license,
  copyright,
});

export const NOTICES: readonly Notice[] = [
  // npm packages
  notice('MIT', 'bokuweb', '@bokuweb/zstd-wasm'),
  notice('Apache-2.0', '2021-2026 Buf Technologies, Inc.', '@bufbuild/protobuf'),
  notice('BSD-3-Clause', '2008 Google Inc.', '@bufbuild/protobuf'),
  // C libraries, and the port of zlib in pako
  notice('BSD-2-Clause', '2011-2020 Yann Collet', 'liblz4'),
  notice('BSD-3-Clause', 'Meta Platforms, Inc. and affiliates', 'libzstd'),
  notice('MIT', '2018-2025 Microsoft Corporation, Daan Leijen', 'mimalloc'),
  notice('MIT', 'the Emscripten authors, Rich Felker and the musl contributors', 'Emscripten', 'musl'),
  notice('Zlib', 'Jean-loup Gailly and Mark Adler', 'zlib'),
  // Rust's standard library and its dependencies
  notice('MIT', 'The Rust Project Developers', 'the Rust standard library', 'bitflags', 'libc', 'rustc-hash'),
  notice('Apache-2.0', 'The Gimli Developers', 'addr2line', 'gimli', 'object'),
  notice('Apache-2.0', "Amanieu d'Antras", 'hashbrown'),
  notice('Apache-2.0', 'the miniz_oxide and adler2 contributors', 'miniz_oxide', 'adler2'),
  notice('MIT', '2014 Alex Crichton', 'cfg-if', 'rustc-demangle'),
  // The Rust bindings of Node-API and their dependencies
  notice('MIT', 'LongYinan, Nathan Sobo and the NAPI-RS contributors', 'napi', 'napi-sys'),
  notice('Apache-2.0', 'Matt Mastracci', 'ctor', 'link-section'),
  notice('MIT', '2016 Alex Crichton, 2017 The Tokio Authors', 'futures'),
  notice('ISC', '2015 Simonas Kazlauskas', 'libloading'),
  notice('MIT', '2015 Andrew Gallant', 'memchr'),
  notice('MIT', '2019 Octavian Oncescu', 'mimalloc-safe', 'libmimalloc-sys2'),
  notice('MIT', '2018 Parity Technologies (UK) Ltd.', 'nohash-hasher'),
  notice('Apache-2.0', 'the pin-project-lite contributors', 'pin-project-lite'),
  notice('MIT', '2019 Carl Lerche', 'slab'),
  notice('MIT', 'Tokio Contributors', 'tokio'),
  notice('MIT', 'Microsoft Corporation', 'windows-link'),
  // Rust codecs and checksums
  notice('MIT', '2017-2025 Zack Owens', 'crc32c'),
  notice('MIT', '2018 Sam Rijs, Alex Crichton and contributors', 'crc32fast'),
  notice('MIT', '2020 Pascal Seitz', 'lz4_flex'),
  notice('BSD-3-Clause', '2011 The Snappy-Rust Authors', 'snap'),
  notice('MIT', '2015 Jake Goulding', 'twox-hash'),
  notice('BSD-3-Clause', 'Alexandre Bury', 'zstd', 'zstd-safe', 'zstd-sys'),
];
