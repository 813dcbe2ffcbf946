// The forms of the fault dialog, one for each kind of fault, and the conversion of their input to a fault.
// Example: the form `slowDisk` with the draft `{ broker: '1', delay: '50ms', for: '1m' }` gives the fault `{ disk: 'slow',
// broker: 1, delay: '50ms', for: '1m' }`.
import type { FaultFields } from '../../../src-main/contract/views/faults.ts'
import { parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'

/** The form's values, keyed by the field names in docs/guides/faults.md. An empty value omits the field. */
export type FaultDraft = Readonly<Partial<Record<FieldName, string>>>

export type FieldName =
  | ('client' | 'group' | 'topic' | 'api' | 'broker')
  | ('delay' | 'error' | 'applied' | 'cut' | 'coordinator' | 'registry')
  | ('user' | 'deny' | 'resource')
  | ('for' | 'count')

export interface FaultForm {
  readonly title: string
  readonly hint: string
  /** The fields that define this kind of fault. */
  readonly fixed?: FaultFields
  /** The editable fields in display order, with their defaults. */
  readonly fields: FaultDraft
  /** The fault affects only clients, so the proxy can inject it too. */
  readonly isClientOnly?: true
}

/** The fields that limit a fault to some requests. Left empty, they match all. */
const requestFilters = { client: '', group: '', api: '', topic: '', broker: '', count: '' } as const
const produceFilters = { ...requestFilters, api: 'Produce' } as const

const forms = {
  delay: {
    title: 'Slow network',
    hint: 'Responses arrive late',
    fields: { delay: '200ms', ...requestFilters },
    isClientOnly: true,
  },
  error: {
    title: 'Error',
    hint: 'Requests fail with a Kafka error',
    fields: {
      api: 'Produce',
      client: '',
      group: '',
      error: 'NOT_ENOUGH_REPLICAS',
      topic: '',
      applied: '',
      broker: '',
      count: '',
    },
    isClientOnly: true,
  },
  lostResponse: {
    title: 'Lost response',
    hint: 'Stored, but not acknowledged',
    fixed: { lose: 'response' },
    fields: { ...produceFilters, count: '1' },
    isClientOnly: true,
  },
  lostRequest: {
    title: 'Lost request',
    hint: 'Disconnected before it is applied',
    fixed: { lose: 'request' },
    fields: { ...produceFilters, count: '1' },
    isClientOnly: true,
  },
  silent: {
    title: 'No response',
    hint: 'The connection stays open',
    fixed: { silent: true },
    fields: requestFilters,
    isClientOnly: true,
  },
  duplicate: {
    title: 'Duplicates',
    hint: 'Records are written twice',
    fixed: { duplicate: true },
    fields: { client: '', group: '', topic: '', broker: '', count: '' },
  },
  kill: { title: 'Broker crash', hint: 'A broker is killed, then restarted', fixed: { kill: true }, fields: { broker: '' } },
  stop: { title: 'Broker shutdown', hint: 'A controlled shutdown', fixed: { stop: true }, fields: { broker: '' } },
  pause: { title: 'Broker pause', hint: 'As in a long garbage collection', fixed: { pause: true }, fields: { broker: '' } },
  cut: { title: 'Network partition', hint: 'A broker loses its peers', fields: { broker: '', cut: 'all' } },
  fullDisk: { title: 'Full disk', hint: 'Writes fail and the broker stops', fixed: { disk: 'full' }, fields: { broker: '' } },
  slowDisk: {
    title: 'Slow disk',
    hint: 'Every write is delayed',
    fixed: { disk: 'slow' },
    fields: { broker: '', delay: '50ms' },
  },
  follower: {
    title: 'Slow follower',
    hint: 'A broker replicates late',
    fixed: { follower: 'slow' },
    fields: { broker: '', delay: '5s', topic: '' },
  },
  coordinator: { title: 'Coordinator change', hint: 'A group moves to another broker', fields: { coordinator: '' } },
  registry: { title: 'Registry error', hint: 'Schemas cannot be fetched', fields: { registry: '503', count: '' } },
  slowRegistry: {
    title: 'Slow registry',
    hint: 'Schemas arrive late',
    fixed: { registry: 'slow' },
    fields: { delay: '2s', count: '' },
  },
  deny: {
    title: 'Access denied',
    hint: 'A user loses a permission',
    fields: { user: 'app', deny: 'WRITE', resource: 'TOPIC:*' },
  },
  password: { title: 'Changed password', hint: 'Authentication fails', fixed: { password: 'changed' }, fields: { user: 'app' } },
  expired: { title: 'Expired certificate', hint: 'TLS handshakes fail', fixed: { certificate: 'expired' }, fields: {} },
  wrongHost: {
    title: 'Wrong host name',
    hint: 'The certificate is for another host',
    fixed: { certificate: 'wrong-host' },
    fields: {},
  },
} as const satisfies Readonly<Record<string, FaultForm>>

export type FormName = keyof typeof forms
export const faultForms: Readonly<Record<FormName, FaultForm>> = forms

/** The local cluster supports all faults. For any other cluster, only those that the proxy can inject are offered. */
export const formsFor = (isLocal: boolean): FormName[] =>
  (Object.keys(forms) as FormName[]).filter(name => isLocal || faultForms[name].isClientOnly === true)

/** Whether the broker is required. For a fault that affects requests, it is only an optional filter. */
export function needsBroker({ fields }: FaultForm): boolean {
  const affectsRequests = 'client' in fields
  return 'broker' in fields && !affectsRequests
}

/** Fills in a form's fields: the entered value, else the default, else the cluster's first broker or group. */
export function fillDraft(
  form: FaultForm,
  entered: FaultDraft,
  clusterDefaults: { readonly broker?: string; readonly group?: string },
): FaultDraft {
  const defaults: FaultDraft = { ...form.fields, for: '1m' }
  const chooseValue = (name: FieldName) => {
    if (name === 'broker' && needsBroker(form)) return entered.broker || clusterDefaults.broker
    // The field `coordinator` names the group whose coordinator changes.
    if (name === 'coordinator') return entered.coordinator ?? clusterDefaults.group
    return entered[name] ?? defaults[name]
  }
  return Object.fromEntries((Object.keys(defaults) as FieldName[]).map(name => [name, chooseValue(name) ?? '']))
}

export function draftToFault({ fixed }: FaultForm, draft: FaultDraft): FaultFields {
  const filledFields = Object.entries(draft).filter(([, text]) => text.trim() !== '')
  return { ...fixed, ...Object.fromEntries(filledFields.map(([name, text]) => [name, parseField(name, text.trim())])) }
}

/** Converts a field to its type. An invalid number stays a string, so that the cluster reports the error. */
function parseField(name: string, text: string): FaultFields[string] {
  // `applied` is a checkbox, so any text means that it is checked.
  if (name === 'applied') return true
  // `cut` may be a list of broker ids, such as `2, 3`.
  if (name === 'cut' && /^\d+( *, *\d+)*$/.test(text)) return text.split(',').map(Number)
  return ['broker', 'count', 'registry'].includes(name) ? (parseWholeNumber(text).value ?? text) : text
}

/** Formats the fault as a call to the test library. */
export function faultAsCode(fault: FaultFields): string {
  const toLiteral = (value: unknown) =>
    typeof value === 'string' && /^[\w .:*-]*$/.test(value) ? `'${value}'` : JSON.stringify(value)
  const fields = Object.entries(fault).map(([name, value]) => `${name}: ${toLiteral(value)}`)
  return `await cluster.faults.add({ ${fields.join(', ')} })`
}

const isPlainWord = (text: string): boolean => /^\w[\w.,-]*$/.test(text)
/** For example, `it's` becomes `'it'\''s'`. */
const quoteForShell = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** Formats the fault as a POSIX shell command. Client ids are untrusted, so nothing in them may be expanded or parsed as an option. */
export function faultAsCommand(fault: FaultFields): string {
  const formatOption = (name: string, text: string) =>
    isPlainWord(text) ? `--${name} ${text}` : `--${name}=${quoteForShell(text)}`
  const options = Object.entries(fault).map(([name, value]) => (value === true ? `--${name}` : formatOption(name, String(value))))
  return `brokerbench faults add ${options.join(' ')}`
}
