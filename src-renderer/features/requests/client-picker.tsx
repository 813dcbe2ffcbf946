import type { ObservedClientView } from '../../../src-main/contract/views/requests.ts'
import { formatRate, plural } from '../../../src-main/shared/text/numbers.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { texts } from './texts.ts'
import styles from './requests.module.css'

const words = texts.clients
const allClients = 'all'

const formatName = ({ clientId, host }: ObservedClientView): string => (clientId === '' ? words.withoutId(host) : clientId)

/** Returns the clients with these keys. Without keys, returns all clients, optionally including the app's own. */
export const selectClients = (
  all: readonly ObservedClientView[],
  keys: readonly string[] | undefined,
  includesOwn: boolean,
): ObservedClientView[] => all.filter(it => (keys === undefined ? includesOwn || !it.isOwn : keys.includes(it.key)))

/** Returns the name that all these clients share, if any. */
export function findCommonName(clients: readonly ObservedClientView[]): string | undefined {
  const [name, ...others] = new Set(clients.map(formatName))
  return others.length === 0 ? name : undefined
}

interface ClientPickerProps {
  /** Undefined while loading. */
  readonly all: readonly ObservedClientView[] | undefined
  /** The keys of the selected clients, or undefined for all clients. A link can select several. */
  readonly keys: readonly string[] | undefined
  /** Whether "all clients" includes those of Brokerbench itself. */
  readonly includesOwn: boolean
  readonly onChange: (keys: readonly string[] | undefined) => void
}

/** Lets the user choose whose requests the Requests page lists: one client's, or all. A summary of the selection follows the picker. */
export function ClientPicker({ all, keys, includesOwn, onChange }: ClientPickerProps) {
  const chosen = selectClients(all ?? [], keys, includesOwn)
  const allLabel = includesOwn ? words.allWithOwn : words.all
  // For selected clients that have different names, or that the brokers have not seen.
  const fallbackLabel = keys?.length === 1 ? words.unknown : plural(keys?.length ?? 0, 'client')
  const buttonText = keys === undefined ? allLabel : (findCommonName(chosen) ?? fallbackLabel)
  const summary = all === undefined ? '' : summarizeClients(chosen, keys === undefined)
  const options = () => [
    { value: allClients, label: allLabel },
    ...selectClients(all ?? [], undefined, includesOwn).map(it => ({
      value: it.key,
      label: formatName(it),
      hint: formatHint(it),
    })),
  ]
  return (
    <>
      <SearchSelect
        label={words.label(buttonText)}
        className={styles.choice}
        isWide
        value={keys?.join() ?? allClients}
        shown={buttonText}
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

const formatHint = ({ connections, host, library, user }: ObservedClientView): string =>
  [library, user === '' ? host : `${user} at ${host}`, ...(connections === 0 ? [words.gone] : [])].join(', ')

/** For example `3 clients, 7 connections, 120 requests/s`. For a selection, it names the libraries instead of counting the clients. */
function summarizeClients(clients: readonly ObservedClientView[], isAll: boolean): string {
  if (clients.length === 0) return isAll ? '' : words.notSeen
  const connected = clients.filter(it => it.connections > 0)
  const sum = (getValue: (client: ObservedClientView) => number | null) =>
    clients.reduce((total, it) => total + (getValue(it) ?? 0), 0)
  const countOrLibraries = isAll ? plural(connected.length, 'client') : [...new Set(clients.map(it => it.library))].join(', ')
  const connections = plural(
    sum(it => it.connections),
    'connection',
  )
  const isRateKnown = clients.every(it => it.requestsPerSecond !== null)
  const rate = formatRate(sum(it => it.requestsPerSecond)).replace('/', ' requests/')
  return [countOrLibraries, connections, ...(isRateKnown ? [rate] : [])].join(', ')
}
