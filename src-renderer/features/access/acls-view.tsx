import { useMemo, useState } from 'react'
import type { AccessRuleView, AccessView } from '../../../src-main/contract/views/access.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { EmptyState, FailureText } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import styles from './access.module.css'
import { CommandPreview } from './command-preview.tsx'
import { aclTexts as words, texts } from './texts.ts'
import { formatAclCommands, aclKey, findAclWarnings, formatResourceName } from './acl-format.ts'
import type { AccessCluster } from './use-access.ts'

const columns: readonly Column<AccessRuleView>[] = [
  { id: 'principal', title: words.principal, widthPx: 180, grows: true, mono: true, value: it => it.principal },
  { id: 'permission', title: words.permission, widthPx: 100, value: it => (it.permission === 'DENY' ? words.deny : words.allow) },
  { id: 'operation', title: words.operation, widthPx: 140, value: it => texts.operation(it.operation) },
  { id: 'type', title: words.type, widthPx: 130, value: it => texts.resource(it.resourceType) },
  { id: 'resource', title: words.resource, widthPx: 180, grows: true, mono: true, value: formatResourceName },
  { id: 'host', title: words.host, widthPx: 120, mono: true, value: it => it.host },
]

const findFirstWarning = (acl: AccessRuleView): string => Object.values(findAclWarnings(acl)).find(it => it !== undefined) ?? ''

const renderWarning = (text: string | undefined) =>
  text && (
    <span className="warn" title={text}>
      {text}
    </span>
  )

/** Used when at least one ACL probably matches nothing. */
const columnsWithWarnings: readonly Column<AccessRuleView>[] = [
  ...columns,
  {
    id: 'warning',
    title: words.warning,
    widthPx: 200,
    grows: true,
    value: findFirstWarning,
    render: it => renderWarning(findFirstWarning(it)),
  },
]

/** The operations that apply to each resource type. */
type Operations = AccessView['operations']

interface AclsProps {
  readonly cluster: AccessCluster
  readonly acls: readonly AccessRuleView[]
  readonly operations: Operations
}

/** `change` without an ACL adds a new one. */
type OpenDialog =
  | { readonly kind: 'change'; readonly acl: AccessRuleView | undefined }
  | { readonly kind: 'remove'; readonly acl: AccessRuleView }

/** Lists all ACLs, with actions to add, edit and delete them. */
export function AclsView({ acls, cluster, operations }: AclsProps) {
  const hasWarnings = useMemo(() => acls.some(acl => findFirstWarning(acl) !== ''), [acls])
  const [dialog, setDialog] = useState<OpenDialog | null>(null)
  usePageAction({ kind: 'access', connection: cluster.connection }, 'add-acl', () =>
    setDialog({ kind: 'change', acl: undefined }),
  )
  const readOnlyReason = cluster.readOnly
  const close = () => setDialog(null)
  return (
    <>
      <DataTable
        name={texts.views.acls}
        rowNoun={words.noun}
        rows={acls}
        columns={hasWarnings ? columnsWithWarnings : columns}
        rowKey={aclKey}
        storageKey="access.acls"
        initialSorting={{ column: 'principal', descending: false }}
        onOpen={acl => readOnlyReason === undefined && setDialog({ kind: 'change', acl })}
        rowMenu={acl => [
          { label: texts.change, disabledReason: readOnlyReason, run: () => setDialog({ kind: 'change', acl }) },
          { label: texts.remove, tone: 'danger', disabledReason: readOnlyReason, run: () => setDialog({ kind: 'remove', acl }) },
        ]}
        tools={
          <Button disabledReason={readOnlyReason} onClick={() => setDialog({ kind: 'change', acl: undefined })}>
            {words.add}
          </Button>
        }
        empty={<EmptyState title={texts.matrix.noAcls}>{texts.matrix.noAclsHint}</EmptyState>}
      />
      {dialog?.kind === 'change' && <AclDialog operations={operations} cluster={cluster} acl={dialog.acl} onClose={close} />}
      {dialog?.kind === 'remove' && (
        <ConfirmDialog
          title={words.removeTitle}
          isOpen
          onClose={close}
          action={words.removeAction}
          run={async () => {
            await cluster.change({ remove: [dialog.acl] })
            toast({ level: 'info', title: words.removed, detail: '' })
          }}
        >
          <p>{words.removeHint}</p>
          <CommandPreview commands={[formatAclCommands([dialog.acl], cluster.server, '--remove')]} />
        </ConfirmDialog>
      )}
    </>
  )
}

const listOperations = (operations: Operations, type: string): readonly string[] => [...(operations[type] ?? []), 'ALL']
const clusterResourceName = 'kafka-cluster'

const defaultAcl: AccessRuleView = {
  principal: 'User:',
  host: '*',
  permission: 'ALLOW',
  operation: 'READ',
  resourceType: 'TOPIC',
  resource: '',
  pattern: 'LITERAL',
}

interface AclDialogProps {
  readonly operations: Operations
  readonly cluster: AccessCluster
  /** The ACL to edit, or undefined to add one. */
  readonly acl: AccessRuleView | undefined
  readonly onClose: () => void
}

/** Adds or edits an ACL, and previews the equivalent `kafka-acls` command. */
function AclDialog({ acl, cluster, onClose, operations }: AclDialogProps) {
  const [draft, setDraft] = useState(acl ?? defaultAcl)
  const hasPrincipalTypeAndName = /^[^:]+:./.test(draft.principal)
  const isComplete = hasPrincipalTypeAndName && draft.resource !== '' && draft.host !== ''
  const save = useAction(async () => {
    const isSame = acl !== undefined && aclKey(acl) === aclKey(draft)
    if (!isSame) await cluster.change({ add: [draft], remove: acl === undefined ? [] : [acl] })
    toast({ level: 'info', title: words.saved, detail: '' })
    onClose()
  })
  return (
    <Dialog
      title={acl === undefined ? words.add : words.changeTitle}
      isOpen
      onClose={onClose}
      widthPx={620}
      onSubmit={() => isComplete && void save.run()}
      note={save.failure !== undefined && <FailureText failure={save.failure} />}
      actions={
        <Button tone="primary" submits disabled={!isComplete || save.isRunning}>
          {texts.save}
        </Button>
      }
    >
      <AclFields
        operations={operations}
        draft={draft}
        onChange={patch => setDraft(before => adjustToResourceType({ ...before, ...patch }, operations))}
      />
      <CommandPreview
        commands={[
          formatAclCommands([draft], cluster.server),
          ...(acl === undefined ? [] : [formatAclCommands([acl], cluster.server, '--remove')]),
        ]}
      />
    </Dialog>
  )
}

interface FieldsProps {
  readonly operations: Operations
  readonly draft: AccessRuleView
  readonly onChange: (patch: Partial<AccessRuleView>) => void
}

const AclFields = ({ draft, onChange, operations }: FieldsProps) => (
  <>
    <TextField
      label={words.principal}
      hint={renderWarning(findAclWarnings(draft).principal) ?? words.principalHint}
      value={draft.principal}
      onChange={principal => onChange({ principal })}
      mono
    />
    <div className={styles.buttons}>
      <Choice
        label={words.permission}
        value={draft.permission}
        options={[
          ['ALLOW', words.allow],
          ['DENY', words.deny],
        ]}
        onChange={permission => onChange({ permission })}
      />
      <Choice
        label={words.operation}
        value={draft.operation}
        options={listOperations(operations, draft.resourceType).map(name => [name, texts.operation(name)])}
        onChange={operation => onChange({ operation })}
      />
      <Choice
        label={words.type}
        value={draft.resourceType}
        options={Object.keys(operations).map(name => [name, texts.resource(name)])}
        onChange={resourceType => onChange({ resourceType })}
      />
      {draft.resourceType !== 'CLUSTER' && (
        <Choice
          label={words.pattern}
          value={draft.pattern}
          options={[
            ['LITERAL', words.literal],
            ['PREFIXED', words.prefixed],
          ]}
          onChange={pattern => onChange({ pattern })}
        />
      )}
    </div>
    <div className={styles.pair}>
      <TextField
        label={words.resource}
        hint={renderWarning(findAclWarnings(draft).resource) ?? words.resourceHint}
        value={draft.resource}
        disabled={draft.resourceType === 'CLUSTER'}
        onChange={resource => onChange({ resource })}
        mono
      />
      <TextField
        label={words.host}
        hint={renderWarning(findAclWarnings(draft).host) ?? words.hostHint}
        value={draft.host}
        onChange={host => onChange({ host })}
        mono
      />
    </div>
  </>
)

/** Adjusts a draft to its resource type: each type has its own operations, and the cluster resource has a fixed name. */
function adjustToResourceType(draft: AccessRuleView, operations: Operations): AccessRuleView {
  const supportedOperations = listOperations(operations, draft.resourceType)
  // The chosen operation stays if the type supports it. Otherwise the first supported fallback replaces it.
  const operation =
    [draft.operation, 'READ', 'DESCRIBE', ...supportedOperations].find(name => supportedOperations.includes(name)) ?? 'ALL'
  if (draft.resourceType === 'CLUSTER') return { ...draft, operation, resource: clusterResourceName, pattern: 'LITERAL' }
  return { ...draft, operation, resource: draft.resource === clusterResourceName ? '' : draft.resource }
}

const Choice = <T extends string>(props: {
  readonly label: string
  readonly value: T
  readonly options: readonly (readonly [T, string])[]
  readonly onChange: (value: T) => void
}) => <Select {...props} options={props.options.map(([value, label]) => ({ value, label }))} />
