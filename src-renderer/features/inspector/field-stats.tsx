import { useEffect, useState } from 'react'
import { ChartBar } from 'lucide-react'
import { everyElement, formatPath } from '../../../src-main/contract/text/field-path.ts'
import { stepsAt } from '../../../src-main/contract/text/json-position.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { type ShowStats, statsEntries, statsViews } from '../../common/records/stats-target.ts'
import type { CodeEditor } from '../../editor/monaco.ts'
import { IconButton } from '../../widgets/button.tsx'
import { Menu } from '../../widgets/menu.tsx'
import { texts } from './texts.ts'

interface FieldStatsMenuProps {
  readonly part: 'key' | 'value'
  readonly editor: CodeEditor | undefined
  readonly onStats: ShowStats
}

/** Offers the statistics of the field at the cursor, with a button and in the editor's context menu. */
export function FieldStatsMenu({ part, editor, onStats }: FieldStatsMenuProps) {
  const [field, setField] = useState<string>(part)
  const show = useLatestValue(onStats)
  useEffect(() => {
    const actions = (['top', 'summary'] as const).map((view, index) =>
      editor?.addAction({
        id: `stats.${view}`,
        label: statsViews[view],
        contextMenuGroupId: 'navigation',
        contextMenuOrder: index,
        run: () => show.current({ field: fieldAtCursor(part, editor), view }),
      }),
    )
    return () => actions.forEach(action => action?.dispose())
  }, [editor, part, show])
  const findField = () => setField(fieldAtCursor(part, editor))
  return (
    <Menu entries={[{ kind: 'title', label: field }, ...statsEntries(field, onStats)]} align="end">
      <IconButton label={texts.bar.stats} onPointerDown={findField} onFocus={findField}>
        <ChartBar aria-hidden />
      </IconButton>
    </Menu>
  )
}

/** An array index becomes a wildcard, because people count all order lines rather than the third one. */
function fieldAtCursor(part: 'key' | 'value', editor: CodeEditor | undefined): string {
  const model = editor?.getModel()
  const position = editor?.getPosition()
  if (!model || !position) return part
  // Pretty-printed JSON has one field per line, so a cursor before its name or after its comma still means that field.
  const column = model.getLineFirstNonWhitespaceColumn(position.lineNumber)
  const steps = stepsAt(model.getValue(), model.getOffsetAt({ lineNumber: position.lineNumber, column }))
  return formatPath([part, ...steps.map(step => (typeof step === 'number' ? everyElement : step))])
}
