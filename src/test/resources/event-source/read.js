// read.js URL [LIBRARY]: prints each event of the URL as a line of JSON. The library reconnects and resumes.
const [url, library = 'eventsource'] = process.argv.slice(2);
const print = (type, data) => console.log(JSON.stringify({ type, data: JSON.parse(data) }));

if (library === '@microsoft/fetch-event-source') {
  globalThis.window = globalThis;
  globalThis.document = new EventTarget();
  require(library).fetchEventSource(url, { onmessage: (event) => print(event.event || 'message', event.data) });
} else {
  globalThis.self = globalThis;
  const exported = require(library);
  const source = new (exported.EventSourcePolyfill ?? exported.EventSource ?? exported)(url);
  source.onerror = (event) => console.error(event.message);
  for (const type of ['message', 'subscription_info', 'end']) {
    source.addEventListener(type, (event) => event.data === undefined || print(type, event.data));
  }
}
