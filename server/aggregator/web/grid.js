// SPDX-License-Identifier: Apache-2.0
//
// Shows the grid as a whole: its queue, the use of quotas, and how to join.
import { $, make, token } from "./asking.js";
import { bytes_text, fill_table, state_of } from "./job.js";

function show_queue(queue) {
  const rows = queue.map((one) => [String(one.job), one.name, one.owner, state_of(one)]);
  fill_table($("queue"),
    queue.length ? "Jobs, in the order of their turns" : "No job runs or waits.",
    ["Job", "Name", "Owner", "State"], [], rows);
  $("queue").tHead.hidden = queue.length === 0;
}

function show_quotas(owners) {
  const rows = owners.map(({ owner, used, quota }) => [
    owner, make("td", {}, make("meter", {
      value: used, max: quota, high: 0.8 * quota, optimum: 0, "aria-label": `Quota of ${owner}`,
    })),
    bytes_text(used), bytes_text(quota),
  ]);
  $("quotas").parentElement.hidden = !owners.length;
  fill_table($("quotas"), "Disk space of owners", ["Owner", "Share", "Used", "Quota"],
    [false, false, true, true], rows);
}

// In the usual folder of packages, the paths of torch can be too long for Windows.
function pip_worker(install, access) {
  const on = (system, python, folder) => [
    `# On a desktop with ${system}, in its user's home folder:`,
    `${python} -m venv lend`, folder + install, `${folder}python -m fragworker ${access}`,
  ];
  return [
    ...on("Windows", "python", ".\\lend\\Scripts\\"),
    ...on("macOS or Linux", "python3", "lend/bin/"),
  ];
}

function commands_of({ invites, install, wheel }) {
  if (!invites) {
    const access = `--aggregator ${location.origin}`;
    return [
      ...(token ? ["# First put your token into the environment variable FRAG_TOKEN."] : []),
      `frag worker ${access} --stay`,
      `frag submit job.toml ${access}`,
      ...pip_worker(`python -m pip install "${location.origin}${wheel}"`, access),
    ];
  }
  return [
    "# On this server, with the folder that fragagg has as --state:",
    "fragagg invite desktops --state FOLDER",
    "fragagg invite NAME --state FOLDER --role submit",
    ...pip_worker(install, "--invitation desktops.json"),
    "# Or, on Linux with fragtrain:",
    "frag worker --invitation desktops.json",
    "# For each owner, with their own file:",
    "frag auto images -o model --invitation NAME.json",
  ];
}

// A line that begins with # explains the commands after it.
function line_to_copy(text) {
  if (text.startsWith("#")) return make("p", {}, text.slice(2));
  const code = make("code", {}, text);
  const copy = make("button", { "aria-label": `Copy ${text}` }, "Copy");
  copy.onclick = () => {
    getSelection().selectAllChildren(code);
    document.execCommand("copy"); // a page without TLS has no navigator.clipboard
    copy.textContent = "Copied";
  };
  return make("p", { class: "command" }, code, copy);
}

// What was shown last. Unchanged tables stay, so that their text can be selected.
let shown = "";

export function show_grid(grid) {
  const is_centre = !$("sites").hidden && !grid.workers.length && !grid.queue.length;
  $("grid").hidden = $("working").hidden = is_centre;
  const now = JSON.stringify([grid.queue, grid.owners, commands_of(grid)]);
  if (now === shown) return;
  if (!shown) $("join").open = grid.workers.every(({ state }) => state === "gone");
  shown = now;
  show_queue(grid.queue);
  show_quotas(grid.owners);
  $("commands").replaceChildren(...commands_of(grid).map(line_to_copy));
}
