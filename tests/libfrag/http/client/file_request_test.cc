// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/file_request.h"

#include <catch2/catch.hpp>

#include "libfrag/http/client/s3.h"
#include "tests/libfrag/http/client/environment.h"
#include "tests/support/support.h"

using namespace frag::http;
using frag::test::Environment;
using frag::test::TempDir;

TEST_CASE("a file in a bucket is requested from the endpoint, signed for its region") {
  const S3Settings lab{"id", "secret", "session", "eu-west-1", "https://s3.lab"};
  const FileRequest request = s3_request("s3://images/gels.frag/dataset.json", lab);
  CHECK(request.url == "https://s3.lab/images/gels.frag/dataset.json");
  CHECK(request.user == "id:secret");
  CHECK(request.signature == "aws:amz:eu-west-1:s3");
  CHECK(request.header_lines.back() == "x-amz-security-token: session");
}

TEST_CASE("without a key, files of a public bucket are requested unsigned") {
  const FileRequest request = s3_request("s3://open/x", {.endpoint = "https://s3.lab"});
  CHECK(request.signature.empty());
  CHECK(request.header_lines.empty());
}

TEST_CASE("keys for S3 come from the environment, else from the profile's files") {
  const TempDir dir;
  frag::test::write_text(dir / "credentials",
                         "[default]\naws_access_key_id = other\n"
                         "[lab]\naws_access_key_id = id\naws_secret_access_key = secret\n");
  frag::test::write_text(dir / "config",
                         "[profile lab]\nregion = eu-west-1\nendpoint_url = http://lab:9000/\n");
  const Environment files({{"AWS_SHARED_CREDENTIALS_FILE", dir / "credentials"},
                           {"AWS_CONFIG_FILE", dir / "config"},
                           {"AWS_PROFILE", "lab"}});
  const S3Settings settings = read_s3_settings();
  CHECK(settings.key + ":" + settings.secret == "id:secret");
  CHECK(settings.region == "eu-west-1");
  CHECK(settings.endpoint == "http://lab:9000");
  const Environment absent({{"AWS_PROFILE", std::string("labb")}});
  CHECK_THAT(frag::test::error_of([] { read_s3_settings(); }).what(), Catch::Contains("labb"));
  const Environment again({{"AWS_PROFILE", std::string("lab")}});
  const Environment keys({{"AWS_ACCESS_KEY_ID", "mine"}, {"AWS_SECRET_ACCESS_KEY", "own"}});
  CHECK(read_s3_settings().secret == "own");
}

TEST_CASE("a key in S3 may have any letters") {
  CHECK(s3_request("s3://images/my gels (1).frag/x", {.endpoint = "https://s3.lab"}).url ==
        "https://s3.lab/images/my%20gels%20%281%29.frag/x");
}

TEST_CASE("a damaged file with keys for S3 is named") {
  const TempDir dir;
  frag::test::write_text(dir / "credentials", "[default]\nnonsense\n");
  const Environment files({{"AWS_SHARED_CREDENTIALS_FILE", dir / "credentials"}});
  CHECK_THAT(frag::test::error_of([] { read_s3_settings(); }).what(),
             Catch::Contains("credentials: "));
}

TEST_CASE("a range of a file in HDFS is part of the URL, as are the user or the token") {
  const FileRequest request =
      file_request("webhdfs://ann@node:9870/data/x.tar", ByteRange{10, 5}, "");
  CHECK(request.url ==
        "http://node:9870/webhdfs/v1/data/x.tar?op=OPEN&user.name=ann&offset=10&length=5");
  CHECK(request.has_range);
  CHECK(file_request("swebhdfs://ann@node/x", std::nullopt, "T").url ==
        "https://node/webhdfs/v1/x?op=OPEN&delegation=T");
}

TEST_CASE("web servers get the token, FTP servers do not") {
  CHECK(file_request("http://h/x", std::nullopt, "T").header_lines.front() ==
        "Authorization: Bearer T");
  CHECK(file_request("ftp://h/x", std::nullopt, "T").header_lines.empty());
}
