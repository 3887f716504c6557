import { render } from "preact";
import { App } from "./App";
import "./styles/base.css";
import "./styles/widgets.css";
import "./styles/shell.css";
import "./styles/query.css";
import "./styles/cluster.css";
import "./styles/traces.css";

render(<App />, document.body.appendChild(document.createElement("div")));
