// SPDX-License-Identifier: Apache-2.0
#include "server/access/certificate.h"

#include <arpa/inet.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <memory>
#include <vector>

#include "libfrag/base/day.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

constexpr long kDay = 24L * 3600;
constexpr long kMostDaysForApple = 825;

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

std::int64_t seconds_of(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

}  // namespace

Certificate make_certificate(const std::string& host, CertificateUse use) {
  const bool is_for_browsers = use == CertificateUse::browsers;
  const auto key = owned(EVP_EC_gen("P-256"), EVP_PKEY_free);
  const auto made = owned(X509_new(), X509_free);
  X509* const x509 = made.get();
  // A name of its own, so that no other certificate can be taken for its issuer.
  const std::string title = (is_for_browsers ? "frag laboratory " : "fragagg ") + random_hex(8);
  X509_NAME* const name = X509_get_subject_name(x509);
  const std::string hosts = (is_address(host) ? "IP:" : "DNS:") + host + ",IP:127.0.0.1";
  const auto names =
      owned(X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name, hosts.c_str()),
            X509_EXTENSION_free);
  const auto purpose = owned(X509V3_EXT_conf_nid(nullptr, nullptr, NID_ext_key_usage, "serverAuth"),
                             X509_EXTENSION_free);
  const long days = is_for_browsers ? kMostDaysForApple - 2 : 3653;
  require_openssl(X509_set_version(x509, X509_VERSION_3) == 1 &&
                  ASN1_INTEGER_set(X509_get_serialNumber(x509), 1) == 1 &&
                  X509_gmtime_adj(X509_getm_notBefore(x509), -kDay) != nullptr &&  // clocks differ
                  X509_gmtime_adj(X509_getm_notAfter(x509), days * kDay) != nullptr &&
                  X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
                                             reinterpret_cast<const unsigned char*>(title.c_str()),
                                             -1, -1, 0) == 1 &&
                  X509_set_issuer_name(x509, name) == 1 && X509_set_pubkey(x509, key.get()) == 1 &&
                  X509_add_ext(x509, names.get(), -1) == 1 &&
                  (!is_for_browsers || X509_add_ext(x509, purpose.get(), -1) == 1) &&
                  X509_sign(x509, key.get(), EVP_sha256()) > 0);
  return {.certificate = pem_of([&](BIO* to) { return PEM_write_bio_X509(to, x509); }),
          .key = pem_of([&](BIO* to) {
            return PEM_write_bio_PrivateKey(to, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
          })};
}

CertificateFacts facts_of(const Certificate& certificate, const std::string& host) {
  const auto reader_of = [](const std::string& pem) {
    return owned(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
  };
  const auto no_password = [](char*, int, int, void*) { return -1; };
  const std::unique_ptr<X509, decltype(&X509_free)> x509(
      PEM_read_bio_X509(reader_of(certificate.certificate).get(), nullptr, nullptr, nullptr),
      X509_free);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(reader_of(certificate.key).get(), nullptr, no_password, nullptr),
      EVP_PKEY_free);
  if (!x509 || !key || X509_check_private_key(x509.get(), key.get()) != 1) {
    throw Error(Errc::bad_input,
                "--certificate and --key must be a certificate and its own private key, both in "
                "PEM and without a password");
  }
  CertificateFacts facts{seconds_of(X509_get0_notBefore(x509.get())),
                         seconds_of(X509_get0_notAfter(x509.get()))};
  facts.fits_host =
      (is_address(host) ? X509_check_ip_asc(x509.get(), host.c_str(), 0)
                        : X509_check_host(x509.get(), host.data(), host.size(),
                                          X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr)) == 1;
  facts.suits_apple = facts.ends - facts.begins <= kMostDaysForApple * kDay &&
                      (X509_get_extension_flags(x509.get()) & EXFLAG_XKUSAGE) != 0;
  return facts;
}

std::string CertificateFacts::problem(std::int64_t now) const {
  // Clients renew it when a third of its life is left.
  const std::int64_t notice = std::min<std::int64_t>(31 * kDay, (ends - begins) / 4);
  std::vector<std::string> problems;
  if (now < begins) problems.push_back("is valid only from " + day_of(begins));
  if (now + notice > ends)
    problems.push_back((now > ends ? "has ended on " : "ends on ") + day_of(ends));
  if (!fits_host) problems.emplace_back("is not for the name in --address");
  if (problems.empty()) return "";
  return "the certificate " + join(problems, " and ") +
         "; the server takes a new one as soon as its files are replaced";
}

}  // namespace frag
