import type { FindingLevel } from '../../../src-main/contract/views/findings.ts'
import type { RecordedMessageView, RecordedRequestView } from '../../../src-main/contract/views/requests.ts'
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'

/** UI text for the Requests page, which lists the requests of clients, and for the doctor, which reports problems that it finds in them. */
export const texts = {
  title: 'Requests',
  findingsPage: 'Client findings',
  /** Shown instead of the page if the connection is a log directory. */
  elsewhere: {
    directory: 'A log directory has no clients',
    directoryWhy: 'Log files contain records, not requests. Point your application at the local cluster to see its requests.',
  },
  clients: {
    label: (shown: string) => `Client: ${shown}`,
    all: 'All applications',
    allWithOwn: 'All clients',
    search: 'Client ID, library or address',
    nothing: 'No such client',
    withoutId: (host: string) => `a client at ${host}`,
    unknown: 'A client',
    notSeen: 'not seen since the cluster started',
    own: 'Brokerbench’s own clients',
    gone: 'not connected',
  },
  /** `who` is the selected client, or undefined if all are shown. `what` sums up the findings. */
  doctor: {
    label: 'Findings',
    nobody: 'No application has connected yet.',
    nobodyRest: 'Findings will appear here.',
    notConnected: (who: string | undefined) => (who === undefined ? 'No application is connected.' : `${who} is not connected.`),
    well: (who: string | undefined) => `The doctor found no problems${who === undefined ? '' : ` with ${who}`}.`,
    found: (what: string, who: string | undefined) => `The doctor found ${what}${who === undefined ? '' : ` for ${who}`}.`,
    /** These mention the proxy, because other clients may connect to the cluster directly. */
    ofProxy: {
      nobody: 'No application has connected to the proxy yet.',
      notConnected: (who: string | undefined) =>
        who === undefined ? 'No application is connected to the proxy.' : `${who} is not connected to the proxy.`,
      well: (who: string | undefined) => `The doctor found no problems with ${who ?? 'the proxy’s clients'}.`,
    },
    levels: { problem: 'Problem', risk: 'Risk', hint: 'Hint' } satisfies Record<FindingLevel, string>,
    whatToDo: 'What to do:',
    defaultOf: (library: string) => `Default of ${library}`,
    /** The labels of two bars, which compare a current figure with its value after the suggested fix. */
    now: 'now',
    cured: 'with the fix',
    copy: (library: string) => `Copy the setting for ${library}`,
  },
  requests: {
    name: 'Requests',
    noun: 'request',
    filter: 'Filter requests',
    pause: 'Pause',
    resume: 'Resume',
    save: 'Save as JSON lines',
    columns: { api: 'Request', about: 'Summary', client: 'Client', size: 'Size', took: 'Duration' },
    sizeHint: 'Combined size of the request and response',
    closed: 'connection closed',
    waiting: 'No requests yet. They are recorded while this page is open.',
    onlyRoutine: 'Only routine requests so far.',
    noMatch: (text: string) => `No request matches “${text}”.`,
    paused: 'Recording is paused.',
    newer: (count: number) => `Show ${formatCount(count)} newer`,
    /** Routine requests are hidden until the user asks for them. */
    routineNouns: {
      heartbeat: 'heartbeat',
      'empty-fetch': 'empty fetch',
      'expected-error': 'expected error',
    } satisfies Record<NonNullable<RecordedRequestView['routine']>, string>,
    showRoutine: (what: string) => `Show ${what}`,
    dropped: (count: number) => `${formatCount(count)} not recorded`,
    droppedHint: 'Under heavy load, each broker records only a sample. The doctor still counts every request.',
    forgotten: (count: number) => `${plural(count, 'older request')} discarded`,
    interrupted: (ids: readonly number[]) => `some may be missing: recording restarted on broker ${ids.join(', ')}`,
  },
  detail: {
    label: 'Request details',
    close: 'Close the request',
    where: ({ version, brokerId, clientId, address }: RecordedRequestView) =>
      `${version === null ? '' : `version ${version}, `}to broker ${brokerId}, from ${clientId} (${address})`,
    work: 'processing',
    waiting: 'waiting',
    request: 'Request',
    response: 'Response',
    hidden: 'hidden: may be a secret',
    noResponse: 'No response was sent.',
    closed: (reason: string) => `The broker closed the connection: ${reason}`,
    gone: 'This request’s bytes were discarded to make room for newer ones. Pause recording to keep them.',
    /** Why a decoded request or response is incomplete. */
    ends: {
      cut: 'Only the first 4 kB were kept.',
      malformed: 'The remaining bytes do not match this API and version.',
      withheld: 'The bytes were not kept, because they may contain a secret.',
    } satisfies Record<NonNullable<RecordedMessageView['end']>, string>,
  },
} as const
