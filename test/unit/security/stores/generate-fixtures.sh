#!/bin/bash
# Writes the files in fixtures/ with OpenSSL 3, Python and the keytool of Java 17. The keys protect nothing but these tests.
set -euo pipefail
cd "$(dirname "$0")"
rm -rf fixtures && mkdir fixtures && cd fixtures
days=36500
store='store-secret'
key='key-secret'

# issue NAME ISSUER EXTENSIONS signs the request on standard input.
issue() { openssl x509 -req -CA "$2.crt" -CAkey "$2.key" -days $days -extfile <(echo "$3") -out "$1.crt"; }
request() { openssl req -new -key "$1.key" -subj "/CN=$1"; }
for name in root intermediate ec; do openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out $name.key; done
openssl genpkey -quiet -algorithm RSA -out rsa.key
openssl req -x509 -key root.key -subj /CN=root -days $days -out root.crt
request intermediate | issue intermediate root basicConstraints=critical,CA:TRUE
request rsa | issue rsa intermediate subjectAltName=DNS:localhost,IP:127.0.0.1
request ec | issue ec root subjectAltName=DNS:localhost,IP:127.0.0.1

# PEM keys.
openssl rsa -in rsa.key -traditional -out rsa-pkcs1.key
openssl rsa -in rsa.key -traditional -aes256 -passout pass:$key -out rsa-pkcs1-aes.key
{ openssl ecparam -name prime256v1 && openssl ec -in ec.key; } >ec-sec1.key
openssl ec -in ec.key -des3 -passout pass:$key -out ec-sec1-3des.key
pkcs8() { openssl pkcs8 -topk8 -in ec.key -passout pass:$key -provider default -provider legacy -out "$@"; }
pkcs8 ec-pbes2.key
pkcs8 ec-pbes2-sha1-3des.key -v2 des3 -v2prf hmacWithSHA1
pkcs8 ec-sha1-3des.key -v1 PBE-SHA1-3DES
pkcs8 ec-md5-des.key -v1 PBE-MD5-DES
pkcs8 ec-scrypt.key -scrypt

# PKCS12 from OpenSSL. The issuers are in the wrong order on purpose.
pkcs12() { openssl pkcs12 -export -inkey rsa.key -in rsa.crt -certfile <(cat root.crt intermediate.crt) -name rsa -out "$@"; }
pkcs12 openssl.p12 -passout pass:$store
pkcs12 openssl-legacy.p12 -passout pass:$store -legacy
pkcs12 openssl-rare-ciphers.p12 -passout pass:$store -legacy -certpbe PBE-SHA1-RC2-128 -keypbe PBE-SHA1-2DES -macalg sha512
pkcs12 openssl-empty-password.p12 -passout pass:
pkcs12 openssl-unicode-password.p12 -passout pass:pässwörd€ -certpbe PBE-SHA1-3DES
pkcs12 openssl-unencrypted.p12 -passout pass: -keypbe NONE -certpbe NONE -nomac
pkcs12 openssl-one-iteration.p12 -passout pass:$store -legacy -noiter -nomaciter
openssl pkcs12 -export -nokeys -in root.crt -passout pass:$store -out openssl-truststore.p12

# Only OpenSSL's library can write a store whose password is NULL instead of empty. 146 is PBE-SHA1-3DES, and 0 is the default.
python3 - <<'END'
import ctypes, ctypes.util
crypto = ctypes.CDLL(ctypes.util.find_library('crypto'))
def call(name, *args):
    function = getattr(crypto, name)
    function.restype = ctypes.c_void_p
    return ctypes.c_void_p(function(*args))
key, certificate, issuers = ctypes.c_void_p(), ctypes.c_void_p(), ctypes.c_void_p()
source = call('d2i_PKCS12_bio', call('BIO_new_file', b'openssl-empty-password.p12', b'rb'), None)
call('PKCS12_parse', source, b'', *map(ctypes.byref, (key, certificate, issuers)))
for name, scheme in (b'openssl-null-password.p12', 0), (b'openssl-null-password-legacy.p12', 146):
    file = call('BIO_new_file', name, b'wb')
    call('i2d_PKCS12_bio', file, call('PKCS12_create', None, b'rsa', key, certificate, issuers, scheme, scheme, 0, 0, 0))
    call('BIO_free', file)
END

# Key stores from keytool. The legacy property selects the algorithms and iteration counts of Java 8.
keytool() { command keytool -J-XX:TieredStopAtLevel=1 -noprompt "$@"; }
convert() { keytool -importkeystore -srckeystore openssl.p12 -srcstorepass $store -srcalias rsa -deststorepass $store -destkeystore "$@"; }
convert java17.p12
convert java8.p12 -J-Dkeystore.pkcs12.legacy
convert keystore.jks -deststoretype JKS
convert key-password.jks -deststoretype JKS -destkeypass $key
convert keystore.jceks -deststoretype JCEKS
# keytool gives a key in a PKCS12 file its own password only if the type is given as JKS.
cp java17.p12 key-password.p12
keytool -keypasswd -keystore key-password.p12 -storetype JKS -storepass $store -alias rsa -keypass $store -new $key

trust() { keytool -importcert -storepass $store -alias "$1" -file "$1.crt" -keystore "${@:2}"; }
for name in root ec; do
  trust $name truststore.jks -storetype JKS
  trust $name truststore.p12
done

# A CA's key, a trusted certificate and a key whose certificate was signed and imported, all in one store.
several() { keytool -keystore several.p12 -storepass $store "$@"; }
several -genkeypair -alias authority -dname CN=authority -keyalg EC -ext bc:c -validity $days
several -genkeypair -alias broker -dname CN=broker -keyalg EC -validity $days
several -certreq -alias broker | issue broker root subjectAltName=DNS:localhost
trust root several.p12
several -importcert -alias broker -file broker.crt
keytool -importkeystore -srckeystore several.p12 -srcstorepass $store -destkeystore several.jks -deststoretype JKS -deststorepass $store

rm root.key intermediate.key broker.crt
chmod 644 ./*
