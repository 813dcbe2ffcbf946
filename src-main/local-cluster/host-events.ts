import { clientSoftware } from '../../broker-core/kafka/wire/client-software.ts'
import type { LocalBrokerView, LocalClusterView } from '../contract/views/local-cluster.ts'
import { feed, type Feed } from '../base/scheduling/watch.ts'
import type { BrokerEvent } from './brokers/broker-runner.ts'

const eventsMax = 5_000
/** These events are not kept: thousands can come at once, and the metadata log records the same changes. */
const ignoredEvents: ReadonlySet<string> = new Set(['isr.changed'])

/**
 * An event that a broker has logged, or one from the host, which is the thread that manages the local brokers:
 * - `host.broker-state`: a broker has started or stopped.
 * - `host.fault`: a fault was injected or has ended. Its broker id is -1.
 * - `host.replaced`: the cluster's data was replaced, as by restoring a snapshot. Its broker id is -1.
 */
export interface HostEvent extends BrokerEvent {
  readonly atMs: number
  readonly brokerId: number
}

/** Keeps the most recent events of all brokers of a cluster, so that late subscribers see them too. */
export interface HostEvents {
  /** What the brokers have logged, and when they started and stopped. */
  readonly events: Feed<HostEvent>
  /** Whether any client other than Brokerbench itself has connected. */
  readonly hasOtherClients: boolean
  add(brokerId: number, event: BrokerEvent): void
  /** Adds an event for each broker whose state has changed since the last call. */
  logStateChanges(view: LocalClusterView): void
  /** How often the cluster has been replaced, which is the number of calls to `startOver`. */
  readonly replacements: number
  /** Starts a new feed, whose first event says why. Subscribers of the old feed receive nothing more. */
  startOver(summary: string): void
}

/** The default client ids of our own client library. The app never uses them, so they mean a program that imports the library. */
const defaultClientId = /^(producer$|consumer-)/

/** Whether a client is not the app itself: it uses another library, or ours with a default client id. */
const isOtherClient = ({ software, client }: BrokerEvent['fields']): boolean =>
  software !== clientSoftware.clientSoftwareName || defaultClientId.test(String(client))

export function createHostEvents(nowMs: () => number): HostEvents {
  let events = feed<HostEvent>(eventsMax)
  let hasOtherClients = false
  let replacements = 0
  const states = new Map<number, LocalBrokerView['state']>()
  const add = (brokerId: number, event: BrokerEvent) => {
    if (!ignoredEvents.has(event.event)) events.push({ ...event, atMs: nowMs(), brokerId })
    if (event.event === 'connection.client' && isOtherClient(event.fields)) hasOtherClients = true
  }
  return {
    get events() {
      return events
    },
    get hasOtherClients() {
      return hasOtherClients
    },
    get replacements() {
      return replacements
    },
    add,
    logStateChanges({ brokers }) {
      for (const { brokerId, state, failure } of brokers) {
        if (states.get(brokerId) === state) continue
        states.set(brokerId, state)
        add(brokerId, { level: 'info', event: 'host.broker-state', fields: { state, failure: failure ?? undefined } })
      }
    },
    startOver(summary) {
      events = feed(eventsMax)
      hasOtherClients = false
      replacements += 1
      states.clear()
      add(-1, { level: 'info', event: 'host.replaced', fields: { summary } })
    },
  }
}
