import { Activity, ChartGantt, Globe, LogOut, SquareTerminal, SunMoon } from "lucide-preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { ActivityView } from "./activity/ActivityView";
import { api, type Session } from "./api/console";
import { credentials } from "./api/http";
import { ClusterView } from "./cluster/ClusterView";
import { DatabaseView } from "./history/DatabaseView";
import { ServerView } from "./history/ServerView";
import { Login } from "./Login";
import logo from "./logo.svg";
import { RemedyView } from "./problems/RemedyView";
import { QueryView } from "./query/QueryView";
import { TracesView } from "./traces/TracesView";
import { TraceView } from "./traces/TraceView";
import { regionColor } from "./ui/colors";
import { distinct } from "./ui/format";
import { usePoll, useRoute, useStored } from "./ui/hooks";
import { Empty, Failure, IconButton, Notice, Region } from "./ui/widgets";

const needsLogin = document.documentElement.dataset.login !== "false";

const VIEWS = [
  { id: "query", title: "Query", Icon: SquareTerminal },
  { id: "cluster", title: "Cluster", Icon: Globe },
  { id: "traces", title: "Traces", Icon: ChartGantt },
  { id: "activity", title: "Activity", Icon: Activity },
];

/** The pages below the Cluster view. */
const DETAILS = ["server", "database", "remedy"];

function logOut() {
  credentials.clear();
  location.reload(); // drops every result held in memory
}

export function App() {
  const [loggedIn, setLoggedIn] = useState(!needsLogin || credentials.get() !== null);
  const [dark, setDark] = useStored("dark", matchMedia("(prefers-color-scheme: dark)").matches);
  useLayoutEffect(() => {
    document.documentElement.style.colorScheme = dark ? "dark" : "light";
  }, [dark]);
  useLayoutEffect(() => addEventListener("loggedout", logOut), []);
  return loggedIn ? <Shell toggleTheme={() => setDark(!dark)} /> : <Login onDone={() => setLoggedIn(true)} />;
}

function Shell({ toggleTheme }: { toggleTheme: () => void }) {
  const { data: session, error, refresh } = usePoll(api.session, 2000);
  const route = useRoute();
  const detail = DETAILS.find((name) => name === route.view && route.id);
  const view = detail ? "cluster" : (VIEWS.find((v) => v.id === route.view)?.id ?? "query");
  useEffect(() => {
    if (session?.passwordChangeRequired) logOut();
  }, [session]);
  if (!session || session.passwordChangeRequired)
    return error ? <Failure error={error} /> : <Empty title="Connecting…" />;
  distinct(session.servers.map((s) => s.region)).forEach(regionColor); // the same colours on every server and visit

  return (
    <>
      <header class="top">
        <span class="brand" title={`Version ${session.version}`}>
          <img src={logo} alt="" />
          Graticule
        </span>
        <nav aria-label="Views">
          {VIEWS.map(({ id, title, Icon }) => (
            <a key={id} href={`#/${id}`} aria-current={id === view ? "page" : undefined}>
              <Icon size={16} />
              {title}
            </a>
          ))}
        </nav>
        <span class="identity">
          <Region name={session.region}>
            {session.user} @ {session.server}
          </Region>
        </span>
        <IconButton icon={SunMoon} label="Switch between light and dark" onClick={toggleTheme} />
        {needsLogin && <IconButton icon={LogOut} label="Log out" onClick={logOut} />}
      </header>
      {error && <ConnectionLost session={session} />}
      <main>
        {/* Stays mounted: results and running statements survive a visit to another view. */}
        <div hidden={view !== "query"}>
          <QueryView session={session} onSystemUpdate={refresh} />
        </div>
        {view === "cluster" && !detail && <ClusterView session={session} />}
        {detail === "server" && <ServerView session={session} id={route.id!} />}
        {detail === "database" && <DatabaseView session={session} name={route.id!} />}
        {detail === "remedy" && <RemedyView kind={route.id!} />}
        {view === "traces" &&
          (route.id ? <TraceView id={route.id} /> : <TracesView session={session} filter={route.filter} />)}
        {view === "activity" && <ActivityView session={session} />}
      </main>
    </>
  );
}

function ConnectionLost({ session }: { session: Session }) {
  const others = session.servers.filter((s) => s.alive && s.name !== session.server && /^https?:/.test(s.url));
  return (
    <Notice tone="bad">
      <div class="row">
        <strong>{session.server} does not respond.</strong> Showing the last known state and retrying.
        {others.length > 0 && " Continue on:"}
        {others.map((s) => (
          <a key={s.id} href={`${s.url}/${location.hash}`}>
            {s.name}
          </a>
        ))}
      </div>
    </Notice>
  );
}
