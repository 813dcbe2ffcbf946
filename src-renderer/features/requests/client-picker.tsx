import type { ObservedClientView } from '../../../src-main/contract/views/requests.ts'
import { formatRate, plural } from '../../../src-main/shared/text/numbers.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { texts } from './texts.ts'
import styles from './requests.module.css'

const words = texts.clients
const allClients = 'all'

const nameOf = ({ clientId, host }: ObservedClientView): string => (clientId === '' ? words.withoutId(host) : clientId)

/** Returns the clients with these keys. Without keys, returns all clients, optionally including the app's own. */
export const selectClients = (
  all: readonly ObservedClientView[],
  keys: readonly string[] | undefined,
  includesOwn: boolean,
): ObservedClientView[] => all.filter(it => (keys === undefined ? includesOwn || !it.isOwn : keys.includes(it.key)))

/** Returns the name that all these clients share, if any. */
export function findCommonName(clients: readonly ObservedClientView[]): string | undefined {
  const [name, ...others] = new Set(clients.map(nameOf))
  return others.length === 0 ? name : undefined
}

interface ClientPickerProps {
  /** Undefined while loading. */
  readonly all: readonly ObservedClientView[] | undefined
  readonly keys: readonly string[] | undefined
  readonly includesOwn: boolean
  readonly onChange: (keys: readonly string[] | undefined) => void
}

/** A picker for one client or all clients, with a summary of the selection. */
export function ClientPicker({ all, keys, includesOwn, onChange }: ClientPickerProps) {
  const chosen = selectClients(all ?? [], keys, includesOwn)
  const allLabel = includesOwn ? words.allWithOwn : words.all
  const some = keys?.length === 1 ? words.unknown : plural(keys?.length ?? 0, 'client')
  const shown = keys === undefined ? allLabel : (findCommonName(chosen) ?? some)
  const summary = all === undefined ? '' : summarizeClients(chosen, keys === undefined)
  const options = () => [
    { value: allClients, label: allLabel },
    ...selectClients(all ?? [], undefined, includesOwn).map(it => ({ value: it.key, label: nameOf(it), hint: hintOf(it) })),
  ]
  return (
    <>
      <SearchSelect
        label={words.label(shown)}
        className={styles.choice}
        isWide
        value={keys?.join() ?? allClients}
        shown={shown}
        options={options}
        onChange={key => onChange(key === allClients ? undefined : [key])}
        placeholder={words.search}
        nothing={words.nothing}
      />
      <span className="muted cut" title={summary}>
        {summary}
      </span>
    </>
  )
}

const hintOf = ({ connections, host, library, user }: ObservedClientView): string =>
  [library, user === '' ? host : `${user} at ${host}`, ...(connections === 0 ? [words.gone] : [])].join(', ')

function summarizeClients(clients: readonly ObservedClientView[], isAll: boolean): string {
  if (clients.length === 0) return isAll ? '' : words.notSeen
  const connected = clients.filter(it => it.connections > 0)
  const sum = (of: (client: ObservedClientView) => number | null) => clients.reduce((total, it) => total + (of(it) ?? 0), 0)
  const who = isAll ? plural(connected.length, 'client') : [...new Set(clients.map(it => it.library))].join(', ')
  const connections = plural(
    sum(it => it.connections),
    'connection',
  )
  const isRateKnown = clients.every(it => it.requestsPerSecond !== null)
  const rate = formatRate(sum(it => it.requestsPerSecond)).replace('/', ' requests/')
  return [who, connections, ...(isRateKnown ? [rate] : [])].join(', ')
}
