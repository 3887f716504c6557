import { clock } from "../ui/format";
import { usePoll } from "../ui/hooks";
import { Badge, Card, Empty, Listing, Table } from "../ui/widgets";
import { loadEvents, type ClusterEvent } from "./state";

const EVENTS_SHOWN = 200;

export function Events({ about = () => true }: { about?: (event: ClusterEvent) => boolean }) {
  const events = usePoll(async () => ({ items: (await loadEvents()).items.filter(about) }), 2000);
  return (
    <Card title="Events">
      <Listing of={events} empty={<Empty title="No events yet" />}>
        {(items) => (
          <Table columns={["Time", "Event", "Database", "Message"]}>
            {items
              .toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time))
              .slice(0, EVENTS_SHOWN)
              .map((event, i) => (
                <tr key={i}>
                  <td class="muted">{clock(event.time)}</td>
                  <td>
                    <Badge>{event.kind}</Badge>
                  </td>
                  <td>{event.database}</td>
                  <td class="wrap">{event.message}</td>
                </tr>
              ))}
          </Table>
        )}
      </Listing>
    </Card>
  );
}
