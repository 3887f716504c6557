/** The OpenID Connect authorization code flow with PKCE (RFC 7636). The server only verifies the tokens. */

/** An entry of `auth_config.oidc_providers` in the server's discovery document. */
export interface Provider {
  id: string;
  name: string;
  auth_flow: string;
  auth_endpoint?: string;
  token_endpoint?: string;
  params: Record<string, string>;
  auth_params?: Record<string, string>;
  token_params?: Record<string, string>;
  config?: Record<string, string>;
}

interface Pending {
  provider: Provider;
  state: string;
  verifier: string;
  hash: string;
}

interface Renewal {
  provider: Provider;
  refreshToken: string;
}

const PENDING = "graticule.signon.pending";
const RENEWAL = "graticule.signon.renewal";
const TIMEOUT_MS = 10_000;

/** The provider did not answer, so the login may still be renewed later. */
export class ProviderUnreachable extends Error {}

function stored<T>(key: string): T | null {
  return JSON.parse(sessionStorage.getItem(key) ?? "null") as T | null;
}

function base64url(bytes: Uint8Array): string {
  return btoa(String.fromCodePoint(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}

const random = (): string => base64url(crypto.getRandomValues(new Uint8Array(32)));

/** A redirect_uri for another client, such as Neo4j Browser, would not lead back here. */
function redirectUri(provider: Provider): string {
  const given = provider.params.redirect_uri;
  const own = location.origin + location.pathname;
  return given?.split("?")[0] === own ? given : own;
}

/** The providers at which the console can log in. */
export async function providers(): Promise<Provider[]> {
  const response = await fetch("/", { headers: { Accept: "application/json" }, cache: "no-store" });
  const document = (await response.json()) as { auth_config?: { oidc_providers: Provider[] } };
  return (document.auth_config?.oidc_providers ?? []).filter((p) => p.auth_flow === "pkce" && p.params.client_id);
}

/** Leaves the page for the provider's login. */
export async function beginSignOn(id: string): Promise<void> {
  if (!isSecureContext) throw new Error("Single sign-on needs the console to be served over HTTPS.");
  const provider = (await providers()).find((p) => p.id === id);
  if (!provider?.auth_endpoint || !provider.token_endpoint)
    throw new Error("The server cannot reach the identity provider.");
  const pending: Pending = { provider, state: random(), verifier: random(), hash: location.hash };
  const challenge = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(pending.verifier));
  const url = new URL(provider.auth_endpoint);
  const query: Record<string, string> = {
    scope: "openid",
    ...provider.params,
    ...provider.auth_params,
    response_type: "code",
    redirect_uri: redirectUri(provider),
    state: pending.state,
    code_challenge: base64url(new Uint8Array(challenge)),
    code_challenge_method: "S256",
  };
  for (const [key, value] of Object.entries(query)) url.searchParams.set(key, value);
  sessionStorage.setItem(PENDING, JSON.stringify(pending));
  location.assign(url);
}

/** Redeems the code with which a provider has sent the browser back, if it has. Returns the Authorization header. */
export async function finishSignOn(): Promise<string | null> {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("code") && !answer.has("error")) return null;
  const pending = stored<Pending>(PENDING);
  sessionStorage.removeItem(PENDING);
  history.replaceState(null, "", location.pathname + (pending?.hash ?? "")); // keeps the code out of the history
  if (!pending || answer.get("state") !== pending.state)
    throw new Error("This login was not started here. Please try again.");
  const code = answer.get("code");
  if (!code) throw new Error(`${pending.provider.name}: ${answer.get("error_description") ?? answer.get("error")}`);
  return redeem(pending.provider, {
    grant_type: "authorization_code",
    code,
    code_verifier: pending.verifier,
    redirect_uri: redirectUri(pending.provider),
  });
}

async function redeem(provider: Provider, grant: Record<string, string>): Promise<string> {
  const response = await fetch(provider.token_endpoint!, {
    method: "POST",
    body: new URLSearchParams({ client_id: provider.params.client_id!, ...provider.token_params, ...grant }),
    credentials: "omit",
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => undefined);
  if (!response || response.status >= 500)
    throw new ProviderUnreachable(`${provider.name} does not respond, or does not allow this web origin.`);
  const tokens = (await response.json().catch(() => ({}))) as Record<string, string | undefined>;
  const token = tokens[provider.config?.token_type_authentication ?? "access_token"];
  if (!token) throw new Error(`${provider.name}: ${tokens.error_description ?? tokens.error ?? "no token was issued"}`);
  const refreshToken = tokens.refresh_token ?? grant.refresh_token;
  if (refreshToken) sessionStorage.setItem(RENEWAL, JSON.stringify({ provider, refreshToken } satisfies Renewal));
  return `Bearer ${token}`;
}

let renewing: Promise<string | null> | undefined;

/**
 * Returns a new Authorization header, or null if the user must log in again. Concurrent callers share one request,
 * because a refresh token may be good only once.
 */
export function renewSignOn(): Promise<string | null> {
  const renewal = stored<Renewal>(RENEWAL);
  if (!renewal) return Promise.resolve(null);
  renewing ??= redeem(renewal.provider, { grant_type: "refresh_token", refresh_token: renewal.refreshToken })
    .catch((error: unknown) => {
      if (error instanceof ProviderUnreachable) throw error;
      return null;
    })
    .finally(() => (renewing = undefined));
  return renewing;
}

export function forgetSignOn(): void {
  sessionStorage.removeItem(RENEWAL);
}
