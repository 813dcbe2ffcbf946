import { useState } from 'react'
import { useConnection, useConnections } from '../../common/cluster/connections.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Page, Stack } from '../../widgets/layout/layout.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import { OpenBundleDialog } from './bundle-dialogs.tsx'
import { SliceDialog } from './slice-dialog.tsx'
import { newForm, type SliceForm } from './slice-form.ts'
import { SliceHead } from './slice-head.tsx'
import { routeOfRun, useLocalConnection, useSliceRun } from './slice-run.ts'
import { texts } from './texts.ts'

const words = texts.elsewhere

/** Takes a slice of any cluster, and imports bundles into the local one. */
export function SlicesPage({ connection }: { readonly connection: string }) {
  const local = useLocalConnection()
  const isLocal = local?.id === connection
  const own = useConnection(connection)
  const other = useConnections(state => state.connections.find(it => it.kind !== 'local'))
  const run = useSliceRun(state => state.run)
  const [form, setForm] = useState<SliceForm | null>(null)
  const [isOpeningBundle, setOpeningBundle] = useState(false)
  const takeSlice = (source: string, topic = '') =>
    setForm(newForm(source, topic === '' ? [] : [topic], local === undefined || local.id === source ? 'bundle' : 'local'))
  usePageAction({ kind: 'slices', connection }, 'take-slice', topic => takeSlice(connection, topic))
  usePageAction({ kind: 'slices', connection }, 'open-bundle', () => setOpeningBundle(true))
  const actions = (
    <>
      <Button tone="primary" onClick={() => takeSlice(isLocal ? (other?.id ?? connection) : connection)}>
        {words.action}
      </Button>
      {local !== undefined && <Button onClick={() => setOpeningBundle(true)}>{words.openBundle}</Button>}
    </>
  )
  return (
    <Page label="Slices and bundles">
      <Stack>
        {run !== null && routeOfRun(run).kind === 'slices' && (isLocal || run.pageConnection === connection) && (
          <SliceHead run={run} onChange={setForm} />
        )}
        <EmptyState title={words.title(isLocal || own === undefined ? 'a cluster' : own.name)} actions={actions}>
          {words.text}
        </EmptyState>
      </Stack>
      {form !== null && <SliceDialog pageConnection={connection} initialForm={form} onClose={() => setForm(null)} />}
      {isOpeningBundle && <OpenBundleDialog pageConnection={connection} onClose={() => setOpeningBundle(false)} />}
    </Page>
  )
}
