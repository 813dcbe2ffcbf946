import type { ClientView, InjectedFaultView, LocalPermissions } from '../../../src-main/contract/views/local-cluster.ts'
import { openWithAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import styles from './access.module.css'
import { summarizeClient } from './client-summary.ts'
import { localTexts } from './local-texts.ts'

const words = localTexts.authentication

/** Shows how each client fared on the secured listener, which matters most during a security fault. */
export function AuthenticationView({
  connection,
  activity,
}: {
  readonly connection: string
  readonly activity: LocalPermissions
}) {
  return (
    <div className={styles.part}>
      <h2>{words.clients}</h2>
      {activity.clients.length === 0 ? (
        <p className="muted">{words.noClients}</p>
      ) : (
        <Clients clients={activity.clients} injected={activity.rehearsal} />
      )}
      <p className="muted">{words.hint}</p>
      <div>
        <Button onClick={() => openWithAction({ kind: 'faults', connection }, 'add-security-fault')}>{words.addFault}</Button>
      </div>
    </div>
  )
}

const sortKeyOf = ({ clientId, host, refusal, user }: ClientView): string =>
  JSON.stringify([clientId === '', clientId, user, host, clientId === '' ? refusal?.reason : ''])

function Clients({
  clients,
  injected,
}: {
  readonly clients: readonly ClientView[]
  readonly injected: InjectedFaultView | null
}) {
  const nowMs = useNow(1_000)
  return (
    <table className={styles.table} aria-label={words.clients}>
      <thead>
        <tr>
          {[words.application, words.user, words.connections, words.status].map(title => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {clients
          .toSorted((a, b) => sortKeyOf(a).localeCompare(sortKeyOf(b)))
          .map(client => {
            const { text, tone } = summarizeClient(client, injected, nowMs)
            return (
              <tr key={sortKeyOf(client)}>
                <th scope="row">
                  {client.clientId || words.unnamed}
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
