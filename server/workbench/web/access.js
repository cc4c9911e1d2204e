// SPDX-License-Identifier: Apache-2.0
//
// Moves the token out of the page's address, so that the browser's history does not keep it. Import
// this before asking.js, which reads it. A laboratory's link is kept for all tabs and later visits.
export const is_in_laboratory =
  location.pathname.startsWith("/projects/") || "laboratory" in document.body.dataset;

const has_token = () => /^#\w/.test(location.hash);

if (has_token()) {
  (is_in_laboratory ? localStorage : sessionStorage).setItem("token", location.hash.slice(1));
  history.replaceState(null, "", location.pathname);
}
addEventListener("hashchange", () => has_token() && location.reload());

if (is_in_laboratory) {
  sessionStorage.setItem("token", localStorage.getItem("token") ?? "");
  const [form, field] = ["ask", "token"].map((id) => document.getElementById(id));
  const advice = document.createElement("p");
  advice.textContent =
    "Open your own link to this workbench. If it no longer works, ask the operator for a new one.";
  field.hidden = true;
  form.replaceChildren(advice, field);
}

// Images and downloads cannot send the token, so they get a cookie. `method` DELETE ends it.
export const change_session = (method = "POST") =>
  fetch("/v1/session", {
    method,
    headers: { Authorization: `Bearer ${sessionStorage.getItem("token")}` },
  });
