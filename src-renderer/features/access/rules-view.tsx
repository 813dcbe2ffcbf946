import { useState } from 'react'
import type { AccessRuleView } from '../../../src-main/contract/views/access.ts'
import { Button } from '../../widgets/button.tsx'
import { ConfirmDialog } from '../../widgets/confirm.tsx'
import { EmptyState } from '../../widgets/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/toasts.ts'
import { Preview } from './preview.tsx'
import { RuleDialog } from './rule-dialog.tsx'
import { aclCommands, ruleKey } from './rule-text.ts'
import { texts } from './texts.ts'
import type { AccessCluster } from './use-access.ts'
import { resourceName } from './user-rules.ts'

const words = texts.rules

const columns: readonly Column<AccessRuleView>[] = [
  { id: 'principal', title: words.principal, widthPx: 180, grows: true, mono: true, value: it => it.principal },
  { id: 'permission', title: words.permission, widthPx: 100, value: it => (it.permission === 'DENY' ? words.deny : words.allow) },
  { id: 'operation', title: words.operation, widthPx: 140, value: it => texts.operation(it.operation) },
  { id: 'type', title: words.type, widthPx: 130, value: it => texts.resource(it.resourceType) },
  { id: 'resource', title: words.resource, widthPx: 180, grows: true, mono: true, value: resourceName },
  { id: 'host', title: words.host, widthPx: 120, mono: true, value: it => it.host },
]

type Open =
  | { readonly kind: 'change'; readonly rule: AccessRuleView | undefined }
  | { readonly kind: 'remove'; readonly rule: AccessRuleView }

/** All rules one by one, to add, change and delete them. */
export function RulesView({ cluster, rules }: { readonly cluster: AccessCluster; readonly rules: readonly AccessRuleView[] }) {
  const [open, setOpen] = useState<Open | null>(null)
  const close = () => setOpen(null)
  return (
    <>
      <DataTable
        name={texts.views.rules}
        rowNoun={words.noun}
        rows={rules}
        columns={columns}
        rowKey={ruleKey}
        storageKey="access.rules"
        initialSorting={{ column: 'principal', descending: false }}
        onOpen={rule => cluster.readOnly === undefined && setOpen({ kind: 'change', rule })}
        rowMenu={rule => [
          { label: texts.change, disabledReason: cluster.readOnly, run: () => setOpen({ kind: 'change', rule }) },
          { label: texts.remove, tone: 'danger', disabledReason: cluster.readOnly, run: () => setOpen({ kind: 'remove', rule }) },
        ]}
        tools={
          <Button disabledReason={cluster.readOnly} onClick={() => setOpen({ kind: 'change', rule: undefined })}>
            {words.add}
          </Button>
        }
        empty={<EmptyState title={texts.matrix.noRules}>{texts.matrix.noRulesHint}</EmptyState>}
      />
      {open?.kind === 'change' && <RuleDialog cluster={cluster} rule={open.rule} onClose={close} />}
      {open?.kind === 'remove' && (
        <ConfirmDialog
          title={words.removeTitle}
          isOpen
          onClose={close}
          action={words.removeAction}
          run={async () => {
            await cluster.change({ remove: [open.rule] })
            toast({ level: 'info', title: words.removed, detail: '' })
          }}
        >
          <p>{words.removeHint}</p>
          <Preview commands={[aclCommands([open.rule], cluster.server, '--remove')]} />
        </ConfirmDialog>
      )}
    </>
  )
}
