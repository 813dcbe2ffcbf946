import { useState } from 'react'
import { useConnection } from '../../common/cluster/connections.ts'
import { endFaults, isOn, useFaults } from '../../common/faults/fault-state.ts'
import { NeedsProxy, useProxy } from '../../common/cluster/proxy.tsx'
import { usePageAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Page, Stack } from '../../widgets/layout/layout.tsx'
import { EmptyState, Skeleton } from '../../widgets/display/states.tsx'
import { FaultDialog, type FaultStart } from '../../features/faults/fault-dialog.tsx'
import { FaultTiles, LiveFaults } from '../../features/faults/live-faults.tsx'
import { texts } from '../../features/faults/texts.ts'

/** Lists the faults that the user has injected into a cluster, such as a paused broker, and lets the user add and end them. */
export function FaultsPage({ connection }: { readonly connection: string }) {
  const kind = useConnection(connection)?.kind
  const isLocal = kind === 'local'
  // Faults for an external (`foreign`) cluster are injected by a proxy in front of it. Null means that the proxy is not running.
  const proxy = useProxy(connection)
  const { faults, failure } = useFaults(connection)
  // The form and the initial values of the dialog that adds a fault, or null while it is closed.
  const [dialog, setDialog] = useState<FaultStart | null>(null)
  const route = { kind: 'faults', connection } as const
  // Other pages can open the dialog. If they name a broker, it offers to pause that broker, and otherwise to inject an error.
  usePageAction(route, 'add-fault', broker =>
    setDialog(broker === '' ? { form: 'error' } : { form: 'pause', entered: { broker } }),
  )
  usePageAction(route, 'add-security-fault', () => setDialog({ form: 'deny' }))
  const closeDialog = () => setDialog(null)
  if (kind === 'foreign' && proxy === null)
    return (
      <Page label={texts.title}>
        <NeedsProxy connection={connection} />
      </Page>
    )
  if (failure !== undefined)
    return (
      <Page label={texts.title}>
        <EmptyState title={failure.message}>{failure.hint}</EmptyState>
      </Page>
    )
  return (
    <Page label={texts.title}>
      <Stack>
        {faults === undefined ? (
          <Skeleton />
        ) : (
          <LiveFaults connection={connection} faults={faults} note={proxy ? texts.ofProxy(proxy.bootstrap) : undefined}>
            <Button tone={faults.some(isOn) ? 'plain' : 'primary'} onClick={() => setDialog({ form: 'error' })}>
              {texts.add.open}
            </Button>
            {faults.some(isOn) && (
              <Button tone="primary" onClick={() => endFaults(connection)}>
                {texts.endAll}
              </Button>
            )}
          </LiveFaults>
        )}
        <FaultTiles isLocal={isLocal} onOpen={setDialog} />
      </Stack>
      {dialog !== null && (
        <FaultDialog connection={connection} isLocal={isLocal} {...dialog} onAdded={closeDialog} onClose={closeDialog} />
      )}
    </Page>
  )
}
