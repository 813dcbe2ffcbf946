import { useState } from 'react'
import { useConnection } from '../../common/cluster/connections.ts'
import { Page, Stack } from '../../widgets/layout/layout.tsx'
import { SnapshotListView } from '../../features/snapshots/snapshot-list.tsx'
import { SaveBundleDialog } from '../../features/slices/bundle-dialogs.tsx'
import { SliceHead } from '../../features/slices/slice-head.tsx'
import { routeOfRun, useSliceRun } from '../../features/slices/slice-run.ts'
import { texts } from '../../features/snapshots/texts.ts'

/** The snapshots of the local cluster, and the progress of exporting one. */
export function SnapshotsPage({ connection }: { readonly connection: string }) {
  const local = useConnection(connection)
  const run = useSliceRun(state => state.run)
  const [exported, setExported] = useState<string | null>(null)
  if (local?.kind !== 'local') return null
  return (
    <Page label={texts.title}>
      <Stack>
        {run !== null && routeOfRun(run).kind === 'snapshots' && <SliceHead run={run} />}
        <SnapshotListView local={local} onExport={setExported} />
      </Stack>
      {exported !== null && <SaveBundleDialog connection={connection} name={exported} onClose={() => setExported(null)} />}
    </Page>
  )
}
