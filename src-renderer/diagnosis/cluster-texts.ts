import { formatCount, formatDuration, plural } from '../widgets/format.ts'

const are = (names: string): string => (names.includes(' and ') ? 'are' : 'is')
const areDown = (names: string): string => `${are(names)} down`
const numbers = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine'] as const
const inWords = (count: number): string => numbers[count] ?? formatCount(count)

/** What is said about a cluster. */
export const texts = {
  broker: (brokerId: number) => `Broker ${brokerId}`,
  brokers: (ids: readonly number[]) => `Brokers ${ids.slice(0, -1).join(', ')} and ${ids.at(-1)}`,
  resting: {
    stopped: { main: 'The cluster is stopped.', rest: 'Its data stays on disk.' },
    starting: { main: 'The cluster is starting.', rest: '' },
    stopping: { main: 'The cluster is stopping.', rest: '' },
    failed: { main: 'The cluster did not start.', rest: '' },
  },
  changing: (names: string, state: string) => ({ main: `${names} ${are(names)} ${state}.`, rest: '' }),
  offline: (partitions: number, down: string) => ({
    main: `${plural(partitions, 'partition')} ${partitions === 1 ? 'has' : 'have'} no leader.`,
    rest: `${down === '' ? '' : `${down} ${areDown(down)}. `}Nobody can write to ${partitions === 1 ? 'it' : 'them'} or read from ${partitions === 1 ? 'it' : 'them'}.`,
  }),
  underMinIsr: (partitions: number, down: string) => ({
    main: `${plural(partitions, 'partition')} ${partitions === 1 ? 'refuses' : 'refuse'} records with acks=all.`,
    rest: down === '' ? 'Too few replicas are in sync.' : `${down} ${areDown(down)}, and too few replicas are in sync.`,
  }),
  down: (names: string, stillLed: number) => ({
    main: `${names} ${areDown(names)}.`,
    rest:
      stillLed === 0
        ? 'Every partition still has a leader.'
        : `${plural(stillLed, 'partition')} ${stillLed === 1 ? 'waits' : 'wait'} for a new leader.`,
  }),
  diskFailed: (names: string) => ({
    main: `${names} ${are(names) === 'is' ? 'has' : 'have'} lost a log directory.`,
    rest: 'Every partition still has a leader.',
  }),
  underReplicated: (partitions: number) => ({
    main: `${plural(partitions, 'partition')} ${partitions === 1 ? 'has' : 'have'} a replica out of sync.`,
    rest: 'Reading and writing go on.',
  }),
  late: (group: string, records: number, others: number) => ({
    main: `${group} is ${plural(records, 'record')} behind.`,
    rest:
      others === 0
        ? ''
        : `So ${others === 1 ? 'is another group' : `are ${formatCount(others)} other groups`}, by a minute or more.`,
  }),
  inSync: 'All replicas are in sync.',
  good: (count: number, readers: string) => ({
    main: 'All good.',
    rest: `${inWords(count)} ${count === 1 ? 'broker runs' : 'brokers run'}${readers === '' ? '' : `, and ${readers}`}.`,
  }),
  keepUp: (groups: number, all: number) =>
    groups === all
      ? `${groups === 1 ? 'the group' : 'every group'} keeps up`
      : `${formatCount(groups)} of ${plural(all, 'group')} ${groups === 1 ? 'keeps' : 'keep'} up`,
  littleBehind: (group: string, lagMs: number) => `${group} is ${formatDuration(lagMs)} behind`,
} as const
