import "@fontsource-variable/atkinson-hyperlegible-mono/wght.css";
import "@fontsource-variable/atkinson-hyperlegible-next/wght.css";
import "./styles.css";
import { render } from "preact";
import { App, SCREENS } from "./app";
import { follow } from "./state/live";
import { startPolling } from "./state/resources";
import { startSurveys } from "./state/traffic";
import { keepTextInOneDirection } from "./ui/direction";
import { listen } from "./ui/shortcuts";

keepTextInOneDirection();
render(<App />, document.getElementById("app")!);
listen(SCREENS);
startPolling();
startSurveys();
void follow();
