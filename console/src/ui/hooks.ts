import { useEffect, useRef, useState } from "preact/hooks";
import { asApiError, type ApiError } from "../api/http";

export interface Polled<T> {
  data?: T;
  error?: ApiError;
  refresh: () => void;
}

/** Loads now, and again `everyMs` after each answer (never if 0). Data outlives errors but not a change of `key`. */
export function usePoll<T>(load: () => Promise<T>, everyMs: number, key = ""): Polled<T> {
  const [state, setState] = useState<{ key: string; data?: T; error?: ApiError }>({ key });
  const [generation, setGeneration] = useState(0);
  const latest = useLatest({ load, everyMs });
  useEffect(() => {
    let stopped = false,
      timer = 0;
    const schedule = () => {
      if (stopped || !latest.current.everyMs) return;
      timer = window.setTimeout(() => (document.hidden ? schedule() : void poll()), latest.current.everyMs);
    };
    const poll = async () => {
      try {
        const data = await latest.current.load();
        if (!stopped) setState({ key, data });
      } catch (error) {
        if (!stopped)
          setState((old) => ({ key, data: old.key === key ? old.data : undefined, error: asApiError(error) }));
        if (asApiError(error).forbidden) return;
      }
      schedule();
    };
    void poll();
    return () => {
      stopped = true;
      clearTimeout(timer);
    };
  }, [key, generation, everyMs]);
  return { ...(state.key === key && state), refresh: () => setGeneration((n) => n + 1) };
}

/** Gives long-lived callbacks the value of the latest render. */
export function useLatest<T>(value: T) {
  const ref = useRef(value);
  ref.current = value;
  return ref;
}

/** State that survives a reload where the browser allows it. */
export function useStored<T>(name: string, initial: T): [T, (value: T) => void] {
  const key = `graticule.${name}`;
  const [value, setValue] = useState<T>(() => {
    try {
      return (JSON.parse(localStorage.getItem(key) ?? "null") as T | null) ?? initial;
    } catch {
      return initial;
    }
  });
  const store = (next: T) => {
    setValue(next);
    try {
      localStorage.setItem(key, JSON.stringify(next));
    } catch {
      // Storage is full: the value lasts until the page is closed.
    }
  };
  return [value, store];
}

/** Reads the location, which has the form #/view/id?filter. */
export function useRoute() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const update = () => setHash(location.hash);
    update();
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  const [path = "", search] = hash.split("?");
  const [, view, id] = path.split("/");
  return { view, id, filter: Object.fromEntries(new URLSearchParams(search)) };
}
