import { useState } from 'react'
import { FileExport } from '../features/messages/transfer/file-export.tsx'
import { ImportDialog } from '../features/messages/transfer/import-dialog.tsx'
import { usePageAction } from '../navigation/page-actions.ts'
import type { RouteOf } from '../navigation/pages.ts'
import { texts } from './texts.ts'

/** Export and import of a whole topic, when the palette asks for them. The menu of the messages also exports parts. */
export function TopicTransfer({ route }: { readonly route: RouteOf<'topic'> }) {
  const { connection, topic } = route
  const [asked, ask] = useState<'export' | 'import' | null>(null)
  usePageAction(route, 'export-topic', () => ask('export'))
  usePageAction(route, 'import-records', () => ask('import'))
  const onClose = () => ask(null)
  if (asked === 'import') return <ImportDialog {...{ connection, topic, onClose }} />
  return asked === null ? null : (
    <FileExport request={{ connection, topic }} onClose={onClose}>
      <p className="muted">{texts.topic.wholeExport}</p>
    </FileExport>
  )
}
