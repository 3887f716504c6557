import { X } from "lucide-preact";
import { shorten } from "../ui/format";
import { useStored } from "../ui/hooks";
import { IconButton } from "../ui/widgets";
import { Cypher } from "./Cypher";

/** Whether a script may be kept in the browser's storage, which outlives the login. */
export const mayKeep = (script: string) => !/password|secret|credential/i.test(script) && script.length <= 20_000;

export function useSaved(user: string) {
  const [scripts, store] = useStored<string[]>(`saved.${user}`, []);
  return {
    scripts,
    add: (script: string) => store([...new Set([...scripts, script])]),
    remove: (script: string) => store(scripts.filter((other) => other !== script)),
  };
}

export type SavedScripts = ReturnType<typeof useSaved>;

/** A comment in the first line is the script's name. */
export function Saved({ saved, onRecall }: { saved: SavedScripts; onRecall: (script: string) => void }) {
  return (
    <div class="history" role="group" aria-label="Saved">
      {saved.scripts.map((script) => (
        <div key={script} class="saved">
          <button class="quiet" onClick={() => onRecall(script)}>
            {/^\s*\/\/\s*(\S.*)/.exec(script)?.[1] ?? <Cypher text={shorten(script, 200)} />}
          </button>
          <IconButton icon={X} label="Remove" onClick={() => saved.remove(script)} />
        </div>
      ))}
      {!saved.scripts.length && <small>Save a statement to keep it in this browser.</small>}
    </div>
  );
}
