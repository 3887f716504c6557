import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { api } from "./api/console";
import { changePassword } from "./api/cypher";
import { asApiError, basicAuth, credentials } from "./api/http";
import { beginSignOn, finishSignOn, providers, type Provider } from "./api/signon";
import logo from "./logo.svg";
import { Notice } from "./ui/widgets";

export function Login({ onDone }: { onDone: () => void }) {
  const [expired, setExpired] = useState<{ user: string; password: string }>();
  const [error, setError] = useState("");
  const [busy, setBusy] = useState(false);
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>("[type=password]")?.focus(), [expired]);

  const [issuers, setIssuers] = useState<Provider[]>([]);
  useEffect(() => {
    providers().then(setIssuers, () => setIssuers([]));
    attempt(returnFromProvider());
  }, []);

  async function returnFromProvider() {
    const authorization = await finishSignOn();
    if (!authorization) return;
    try {
      await api.session(authorization);
    } catch (e) {
      credentials.clear();
      throw new Error(`The server refuses the provider's token: ${asApiError(e).message}`, { cause: e });
    }
    credentials.set(authorization);
    onDone();
  }

  async function logIn(fields: FormData) {
    const user = expired?.user ?? (fields.get("user") as string);
    const password = fields.get("password") as string;
    if (expired) {
      if (password !== fields.get("repeated")) throw new Error("The passwords do not match.");
      await changePassword(basicAuth(user, expired.password), expired.password, password);
    } else if ((await api.session(basicAuth(user, password))).passwordChangeRequired) {
      return setExpired({ user, password });
    }
    credentials.set(basicAuth(user, password));
    onDone();
  }

  function attempt(login: Promise<void>) {
    setBusy(true);
    setError("");
    login.catch((e) => setError(asApiError(e).message)).finally(() => setBusy(false));
  }

  function submit(event: Event) {
    event.preventDefault();
    attempt(logIn(new FormData(form.current!)));
  }

  return (
    <main class="login">
      <form class="card" ref={form} onSubmit={submit}>
        <img src={logo} alt="" />
        <div>
          <h1>{expired ? "Choose a new password" : "Log in to Graticule"}</h1>
          <p class="muted">{expired ? `The password of ${expired.user} must be changed.` : location.host}</p>
        </div>
        {expired ? (
          <>
            <label key="new">
              New password
              <input name="password" type="password" autocomplete="new-password" required />
            </label>
            <label key="repeated">
              Repeat it
              <input name="repeated" type="password" autocomplete="new-password" required />
            </label>
          </>
        ) : (
          <>
            <label>
              User
              <input name="user" defaultValue="neo4j" autocomplete="username" required />
            </label>
            <label>
              Password
              <input name="password" type="password" autocomplete="current-password" required />
            </label>
          </>
        )}
        {error && <Notice tone="bad">{error}</Notice>}
        <button class="primary" disabled={busy}>
          {expired ? "Change password" : "Log in"}
        </button>
        {!expired &&
          issuers.map(({ id, name }) => (
            <button key={id} type="button" disabled={busy} onClick={() => attempt(beginSignOn(id))}>
              Continue with {name}
            </button>
          ))}
      </form>
    </main>
  );
}
