#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Writes the samples of this directory with OpenSSL 3. Each file has a key and a self-signed certificate for it.
# The keys are public, and protect nothing.
set -eu
cd "$(dirname "$0")"
sample() {
  name=$1
  shift
  openssl "$@" > "$name.pem"
  certificate=$(openssl req -x509 -key "$name.pem" -passin pass:sample -subj "/CN=$name" -days 36500 \
    -addext "subjectAltName=URI:paxos://fixtures/n1,IP:127.0.0.1")
  echo "$certificate" >> "$name.pem"
}
sample rsa-pkcs1 genrsa -traditional 2048
sample rsa-pkcs8 genrsa 2048
sample rsa-pss genpkey -algorithm RSA-PSS
sample p256-sec1 ecparam -genkey -name prime256v1
sample p384-pkcs8 genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384
sample p521-sec1 ecparam -genkey -noout -name secp521r1
sample ed25519 genpkey -algorithm ED25519
sample ed448 genpkey -algorithm ED448
sample secp256k1 ecparam -genkey -noout -name secp256k1
sample brainpool genpkey -algorithm EC -pkeyopt ec_paramgen_curve:brainpoolP256r1
sample dsa dsaparam -genkey -noout 1024
sample encrypted-pkcs8 genpkey -algorithm ED25519 -aes128 -pass pass:sample
sample encrypted-pkcs1 genrsa -traditional -aes128 -passout pass:sample 1024
openssl x509 -in ed25519.pem -addtrust serverAuth > trusted.pem
openssl x509 -in ed448.pem -addreject serverAuth > rejected.pem
openssl x509 -in ed448.pem -addtrust emailProtection > mail-only.pem
