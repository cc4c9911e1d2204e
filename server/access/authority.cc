// SPDX-License-Identifier: Apache-2.0
#include "server/access/authority.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"

namespace frag {

std::string read_authority(const std::filesystem::path& file) {
  constexpr std::uint64_t kLargestFile = 4 << 20;
  constexpr long kMostInInvitation = 32 << 10;
  const std::string text = read_file(file, kLargestFile);
  const std::unique_ptr<BIO, decltype(&BIO_free)> given(
      BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free),
      roots(BIO_new(BIO_s_mem()), BIO_free);
  // Pip workers accept no chain that ends before its root.
  while (X509* one = PEM_read_bio_X509(given.get(), nullptr, nullptr, nullptr)) {
    if (X509_check_ca(one) != 0 && X509_self_signed(one, 0) == 1)
      PEM_write_bio_X509(roots.get(), one);
    X509_free(one);
  }
  ERR_clear_error();  // the end of the text counts as one
  char* pem = nullptr;
  const long size = BIO_get_mem_data(roots.get(), &pem);
  if (size > 0 && size <= kMostInInvitation) return {pem, static_cast<std::size_t>(size)};
  throw Error(Errc::usage, "--authority " + file.string() +
                               (size > 0 ? " has too many authorities" : " has no root authority") +
                               "; give the root that signs the proxy's certificate, in PEM, or "
                               "leave the option out if all machines trust that root");
}

}  // namespace frag
