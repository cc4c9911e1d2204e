// SPDX-License-Identifier: Apache-2.0
//
// Helpers shared by the web pages of libfrag's servers: elements, numbers, and requests to the
// server. A page needs a form "ask" with a field "token", a line "load" and a paragraph "problem".
export const $ = (id) => document.getElementById(id);

export function make(tag, attributes = {}, ...children) {
  const one = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) one.setAttribute(name, value);
  one.append(...children);
  return one;
}
export const number = (value) => Number(value).toLocaleString("en");
// Quotes a text as one word of a shell command.
export const quoted = (text) =>
  (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`);

// A printed address may end in #token=TOKEN. The tab keeps it, and the address bar loses it.
if (location.hash.startsWith("#token=")) {
  sessionStorage.setItem("token", location.hash.slice("#token=".length));
  history.replaceState(null, "", location.pathname + location.search);
}
export let token = sessionStorage.getItem("token") ?? "";
let asking = null;
let has_typed_token = false;

// Resolves when the user has entered a token.
function ask_for_token() {
  asking ??= new Promise((resolve) => {
    $("ask").hidden = false;
    $("load").textContent = "";
    $("token").focus();
    $("ask").onsubmit = (event) => {
      event.preventDefault();
      token = $("token").value.trim();
      sessionStorage.setItem("token", token);
      $("token").value = "";
      $("ask").hidden = true;
      say_problem("token", "");
      [asking, has_typed_token] = [null, true];
      resolve();
    };
  });
  return asking;
}

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

// Returns the response. Asks for a token at 401 and retries after Retry-After. If `tag` is given,
// the response may be a 304.
export async function get(path, signal, tag = null) {
  for (let attempt = 0; ; ++attempt) {
    if (asking) await asking;
    const used = token;
    const headers = used ? { Authorization: `Bearer ${used}` } : {};
    if (tag) headers["If-None-Match"] = tag;
    const response = await fetch(path, { headers, signal });
    if (response.ok || response.status === 304) return response;
    if (response.status === 401) {
      if (used === token && has_typed_token) say_problem("token", "That token is not valid here.");
      if (used === token) await ask_for_token();
      continue;
    }
    const wait = Number(response.headers.get("Retry-After")) || (response.status === 429 ? 1 : 0);
    if (wait > 0 && attempt < 5) {
      await pause(1000 * wait);
      continue;
    }
    const problem = await response.json().catch(() => ({}));
    const error = new Error(problem.detail ?? `${path}: status ${response.status}`);
    const { status } = response;
    throw Object.assign(error, { status, is_unanswered: !problem.detail && status > 501 });
  }
}

export const get_json = async (path, signal) => (await get(path, signal)).json();

// The current problem of each section of the page; cleared when the section works again.
const problems = {};
export function say_problem(section, text) {
  problems[section] = text;
  $("problem").textContent = [...new Set(Object.values(problems))].filter((one) => one).join(" ");
}
