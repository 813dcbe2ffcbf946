import type { FindingLevel } from '../../../src-main/contract/views/findings.ts'
import type { RecordedMessageView, RecordedRequestView } from '../../../src-main/contract/views/requests.ts'
import { formatCount, plural } from '../../../src-main/contract/text/numbers.ts'

export const texts = {
  title: 'Requests',
  findingsPage: 'Client findings',
  elsewhere: {
    directory: 'A log directory has no clients',
    directoryWhy: 'Its files keep records, not the requests that brought them. Point your application at the local cluster.',
  },
  clients: {
    label: (shown: string) => `Client: ${shown}`,
    all: 'All applications',
    allWithOwn: 'All clients',
    search: 'Client id, library or address',
    nothing: 'No such client',
    withoutId: (host: string) => `a client at ${host}`,
    unknown: 'A client',
    notSeen: 'not seen since the cluster started',
    own: 'Brokerbench’s own clients',
    gone: 'not connected',
  },
  doctor: {
    label: 'Findings',
    nobody: 'No application has connected yet.',
    nobodyRest: 'Its requests will appear here.',
    notConnected: (who: string | undefined) => (who === undefined ? 'No application is connected.' : `${who} is not connected.`),
    well: (who: string | undefined) => `The doctor finds nothing wrong${who === undefined ? '' : ` with ${who}`} now.`,
    found: (what: string, who: string | undefined) => `The doctor finds ${what}${who === undefined ? '' : ` for ${who}`}.`,
    /** These mention the proxy, because other clients may connect to the cluster directly. */
    ofProxy: {
      nobody: 'No application has connected to the proxy yet.',
      notConnected: (who: string | undefined) =>
        who === undefined ? 'No application is connected to the proxy.' : `${who} is not connected to the proxy.`,
      well: (who: string | undefined) => `The doctor finds nothing wrong with ${who ?? 'the clients of the proxy'} now.`,
    },
    levels: { problem: 'Problem', risk: 'Risk', hint: 'Hint' } satisfies Record<FindingLevel, string>,
    earlier: (count: number) => plural(count, 'earlier finding'),
    now: 'now',
    cured: 'then',
    copy: (library: string) => `Copy the line for ${library}`,
  },
  requests: {
    name: 'Requests',
    noun: 'request',
    filter: 'Filter requests',
    pause: 'Pause',
    resume: 'Resume',
    save: 'Save as JSON lines',
    columns: { api: 'Request', about: 'About', client: 'Client', size: 'Size', took: 'Took' },
    sizeHint: 'The request and its response together',
    closed: 'connection closed',
    waiting: 'No requests yet. They are recorded while this page is open.',
    onlyRoutine: 'Only routine so far.',
    noMatch: (text: string) => `No request matches “${text}”.`,
    paused: 'Paused: nothing is recorded.',
    newer: (count: number) => `Show ${formatCount(count)} newer`,
    routineNouns: {
      heartbeat: 'heartbeat',
      'empty-fetch': 'empty fetch',
      'expected-error': 'expected error',
    } satisfies Record<NonNullable<RecordedRequestView['routine']>, string>,
    showRoutine: (what: string) => `Show ${what}`,
    dropped: (count: number) => `${formatCount(count)} came too fast to record`,
    droppedHint: 'In a flood, each broker records only a sample. The doctor still counts every request.',
    forgotten: (count: number) => `${formatCount(count)} older ones forgotten`,
    interrupted: (ids: readonly number[]) => `some may be missing: recording began anew on broker ${ids.join(', ')}`,
  },
  detail: {
    label: 'Fields of the request',
    close: 'Close the request',
    where: ({ version, brokerId, clientId, address }: RecordedRequestView) =>
      `${version === null ? '' : `version ${version}, `}to broker ${brokerId}, from ${clientId} (${address})`,
    work: 'work',
    waiting: 'waiting',
    request: 'Request',
    response: 'Response',
    hidden: 'hidden: may be a secret',
    noResponse: 'None was sent.',
    closed: (reason: string) => `The broker closed the connection: ${reason}`,
    gone: 'Its bytes have made room for newer requests. Pause to keep them.',
    ends: {
      cut: 'Only the first 4 kB were kept.',
      malformed: 'The rest does not fit this API and version.',
      withheld: 'Its bytes were not kept, since any of them may be a secret.',
    } satisfies Record<NonNullable<RecordedMessageView['end']>, string>,
  },
} as const
