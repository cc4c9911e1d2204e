// SPDX-License-Identifier: Apache-2.0
#include "server/access/certificate.h"

#include <arpa/inet.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"

namespace frag {
namespace {

void require_openssl(bool worked) {
  if (!worked) throw Error(Errc::internal, "OpenSSL cannot make a certificate");
}

template <class Object, class Free>
std::unique_ptr<Object, Free> owned(Object* object, Free free) {
  require_openssl(object != nullptr);
  return {object, free};
}

template <class Write>
std::string pem_of(const Write& write) {
  const auto memory = owned(BIO_new(BIO_s_mem()), BIO_free);
  require_openssl(write(memory.get()) == 1);
  char* text = nullptr;
  const long size = BIO_get_mem_data(memory.get(), &text);
  return {text, static_cast<std::size_t>(size)};
}

bool is_address(const std::string& host) {
  in6_addr address{};
  return ::inet_pton(AF_INET, host.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

}  // namespace

Certificate make_certificate(const std::string& host) {
  constexpr long kDay = 24L * 3600;
  const auto key = owned(EVP_EC_gen("P-256"), EVP_PKEY_free);
  const auto made = owned(X509_new(), X509_free);
  X509* const x509 = made.get();
  // A name of its own, so that no other certificate can be taken for its issuer.
  const std::string title = "fragagg " + random_hex(8);
  X509_NAME* const name = X509_get_subject_name(x509);
  const std::string hosts = (is_address(host) ? "IP:" : "DNS:") + host + ",IP:127.0.0.1";
  const auto names =
      owned(X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, hosts.c_str()),
            X509_EXTENSION_free);
  require_openssl(X509_set_version(x509, X509_VERSION_3) == 1 &&
                  ASN1_INTEGER_set(X509_get_serialNumber(x509), 1) == 1 &&
                  X509_gmtime_adj(X509_getm_notBefore(x509), -kDay) != nullptr &&  // clocks differ
                  X509_gmtime_adj(X509_getm_notAfter(x509), 3653 * kDay) != nullptr &&
                  X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
                                             reinterpret_cast<const unsigned char*>(title.c_str()),
                                             -1, -1, 0) == 1 &&
                  X509_set_issuer_name(x509, name) == 1 && X509_set_pubkey(x509, key.get()) == 1 &&
                  X509_add_ext(x509, names.get(), -1) == 1 &&
                  X509_sign(x509, key.get(), EVP_sha256()) > 0);
  return {.certificate = pem_of([&](BIO* to) { return PEM_write_bio_X509(to, x509); }),
          .key = pem_of([&](BIO* to) {
            return PEM_write_bio_PrivateKey(to, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
          })};
}

}  // namespace frag
