/** Every screen, with text that it has once it shows the values of a mesh with traffic on demo/#. */
export const SCREENS = [
  { name: "overview", hash: "", text: /Whole: all 3 nodes are linked/ },
  { name: "nodes", hash: "nodes", text: /^The worst come first/ },
  { name: "mesh", hash: "mesh", text: /Other nodes, as/ },
  { name: "matrix", hash: "mesh?view=matrix", text: "from ↓ to →" },
  { name: "rates", hash: "rates", text: /^demo\// },
  { name: "messages", hash: "messages?filter=demo/%23", text: /^demo\// },
  { name: "topics", hash: "topics", text: /^demo/ },
  { name: "clients", hash: "clients", text: /^demo\// },
  { name: "groups", hash: "groups", text: /^demo\// },
  { name: "durables", hash: "durables", text: /^To end durable subscriptions/ },
  { name: "mqtt", hash: "mqtt", text: /^To end sessions/ },
  { name: "explain", hash: "explain?topic=demo/temperature", text: /receivers? for a message on/ },
  { name: "ledger", hash: "ledger", text: /Each published message has/ },
  { name: "config", hash: "config", text: "node.name" },
  { name: "send", hash: "send?topic=demo/greeting", text: "You may publish on every topic." },
];

/** Shows a screen and waits for its values. */
export async function show(page, { hash, text }) {
  await page.evaluate((to) => (location.hash = `#/${to}`), hash);
  await page.getByText(text).filter({ visible: true }).first().waitFor();
}
