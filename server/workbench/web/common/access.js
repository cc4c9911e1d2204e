// SPDX-License-Identifier: Apache-2.0
//
// Moves the token out of the page's address, so that the browser's history does not keep it. Import
// this before asking.js, which reads it. A laboratory's link is kept for all tabs and later visits.
export const is_in_laboratory =
  location.pathname.startsWith("/projects/") || "laboratory" in document.body.dataset;

const has_token = () => /^#\w/.test(location.hash);

const offered = has_token() ? location.hash.slice(1) : null;
if (offered) {
  sessionStorage.setItem("token", offered);
  history.replaceState(null, "", location.pathname);
}
addEventListener("hashchange", () => has_token() && location.reload());

// Images and downloads cannot send the token, so they get a cookie. `method` DELETE ends it.
export const change_session = (method = "POST") =>
  fetch("/v1/session", {
    method,
    headers: { Authorization: `Bearer ${sessionStorage.getItem("token")}` },
  });

// A mail program may have cut the link off, so it replaces the stored one only if it works.
async function try_link() {
  const answer = await change_session().catch(() => null);
  if (answer?.ok) return localStorage.setItem("token", offered);
  sessionStorage.setItem("has refused link", "yes");
  location.reload();
}

// All tabs follow when one signs out, or opens the link of another person.
function follow_other_tabs() {
  if ((localStorage.getItem("token") ?? "") !== sessionStorage.getItem("token")) location.reload();
}

if (is_in_laboratory) {
  if (!offered) sessionStorage.setItem("token", localStorage.getItem("token") ?? "");
  else if (localStorage.getItem("token")) try_link();
  else localStorage.setItem("token", offered);
  addEventListener("storage", follow_other_tabs);
  addEventListener("pageshow", ({ persisted }) => persisted && follow_other_tabs());
  const [form, field] = ["ask", "token"].map((id) => document.getElementById(id));
  const advice = document.createElement("p");
  advice.textContent =
    "Open your own link to this workbench. If it no longer works, ask the operator for a new one.";
  field.hidden = true;
  form.replaceChildren(advice, field);
}
