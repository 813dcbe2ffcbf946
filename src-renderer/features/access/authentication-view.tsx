import type { ClientView, InjectedFaultView, LocalPermissions } from '../../../src-main/contract/views/local-cluster.ts'
import { openWithAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import styles from './access.module.css'
import { summarizeClient } from './client-summary.ts'
import { localTexts } from './local-texts.ts'

const labels = localTexts.authentication

/**
 * Lists the clients of the local cluster's TLS and SASL listener, with their authentication status. A button leads to injecting a security
 * fault, such as an expired certificate, whose effect then shows here.
 */
export function AuthenticationView({
  connection,
  activity,
}: {
  readonly connection: string
  readonly activity: LocalPermissions
}) {
  const { clients, rehearsal: injectedFault } = activity
  return (
    <div className={styles.part}>
      <h2>{labels.clients}</h2>
      {clients.length === 0 ? (
        <p className="muted">{labels.noClients}</p>
      ) : (
        <ClientTable clients={clients} injected={injectedFault} />
      )}
      <p className="muted">{labels.hint}</p>
      <div>
        <Button onClick={() => openWithAction({ kind: 'faults', connection }, 'add-security-fault')}>{labels.addFault}</Button>
      </div>
    </div>
  )
}

/**
 * Sorts and identifies the rows. A client that was rejected before it identified itself has no client id. Such clients come last, and are
 * told apart by the reason for their rejection.
 */
function toSortKey({ clientId, host, refusal: rejection, user }: ClientView): string {
  const isUnnamed = clientId === ''
  return JSON.stringify([isUnnamed, clientId, user, host, isUnnamed ? rejection?.reason : ''])
}

function ClientTable({
  clients,
  injected: injectedFault,
}: {
  readonly clients: readonly ClientView[]
  /** The security fault that is active, or else the most recent one. */
  readonly injected: InjectedFaultView | null
}) {
  const nowMs = useNow(1_000)
  return (
    <table className={styles.table} aria-label={labels.clients}>
      <thead>
        <tr>
          {[labels.application, labels.user, labels.connections, labels.status].map(title => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {clients
          .toSorted((a, b) => toSortKey(a).localeCompare(toSortKey(b)))
          .map(client => {
            const { text, tone } = summarizeClient(client, injectedFault, nowMs)
            return (
              <tr key={toSortKey(client)}>
                <th scope="row">
                  {client.clientId || labels.unnamed}
                  <div>{client.host}</div>
                </th>
                <td className={styles.whole}>{client.user}</td>
                <td>{client.connections}</td>
                <td className={tone}>{text}</td>
              </tr>
            )
          })}
      </tbody>
    </table>
  )
}
