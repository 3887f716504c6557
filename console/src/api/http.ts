import { forgetSignOn, renewSignOn } from "./signon";

/** An error reported by the server, or the failure to reach it. */
export class ApiError extends Error {
  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }

  get forbidden() {
    return this.code === "Neo.ClientError.Security.Forbidden";
  }
}

export const UNREACHABLE = "Unreachable";
const CREDENTIALS = "graticule.credentials";
const TIMEOUT_MS = 10_000;

/** Credentials last as long as the tab. */
export const credentials = {
  get: () => sessionStorage.getItem(CREDENTIALS),
  set: (header: string) => sessionStorage.setItem(CREDENTIALS, header),
  clear: () => {
    sessionStorage.removeItem(CREDENTIALS);
    forgetSignOn();
  },
};

export function basicAuth(user: string, password: string): string {
  return "Basic " + btoa(String.fromCodePoint(...new TextEncoder().encode(`${user}:${password}`)));
}

export function asApiError(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError("", error instanceof Error ? error.message : String(error));
}

interface Options {
  body?: string;
  headers?: Record<string, string>;
  signal?: AbortSignal;
  authorization?: string;
  /** The token has just been renewed. */
  renewed?: boolean;
}

/** Sends a GET, or a POST if there is a body. Without a signal of its own the request times out. */
export async function request<T>(path: string, options: Options = {}): Promise<{ body: T; headers: Headers }> {
  const authorization = options.authorization ?? credentials.get();
  let response: Response, text: string;
  try {
    response = await fetch(path, {
      method: options.body ? "POST" : "GET",
      body: options.body,
      signal: options.signal ?? AbortSignal.timeout(TIMEOUT_MS),
      credentials: "omit", // or the browser would answer a 401 with its own password dialog
      headers: { "Content-Type": "application/json", ...(authorization && { authorization }), ...options.headers },
    });
    text = await response.text();
  } catch {
    throw new ApiError(UNREACHABLE, "The server does not respond.");
  }
  if (response.status === 401 && !options.authorization) {
    // Nothing has run yet, so the request can be repeated.
    if (authorization?.startsWith("Bearer ") && !options.renewed) {
      const current = credentials.get();
      const next = current === authorization ? await renewSignOn() : current;
      if (next) {
        credentials.set(next);
        return request(path, { ...options, renewed: true });
      }
    }
    credentials.clear(); // polling on with a stale password would lock the user out
    dispatchEvent(new Event("loggedout"));
  }
  if (!text.startsWith("{") && !text.startsWith("[")) throw new ApiError(`HTTP ${response.status}`, text.slice(0, 500));
  const body = JSON.parse(text) as T & { errors?: { code: string; message: string }[] };
  const failure = body.errors?.[0];
  if (failure) throw new ApiError(failure.code, failure.message);
  return { body, headers: response.headers };
}
