import { useMemo, useState, type ReactNode } from 'react'
import { parseDurationMs } from '../../../src-main/shared/text/amounts.ts'
import type { TokenView } from '../../../src-main/contract/views/access.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { usePageAction } from '../../navigation/page-actions.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Banner, EmptyState, FailureText, Loaded } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { createTokenCommand, expireTokenCommand, tokenJaasConfig, renewTokenCommand } from './commands.ts'
import { CommandPreview } from './command-preview.tsx'
import { texts, tokenTexts as words } from './texts.ts'
import { refreshMs, reloadTwice, type AccessCluster } from './use-access.ts'

function buildColumns(timeZone: string): readonly Column<TokenView>[] {
  const timeColumn = (id: 'expiresMs' | 'endsMs', title: string): Column<TokenView> => ({
    id,
    title,
    widthPx: 135,
    value: it => it[id],
    render: it => formatTime(it[id], timeZone).slice(0, 'YYYY-MM-DD hh:mm'.length),
  })
  return [
    { id: 'id', title: words.id, widthPx: 190, grows: true, mono: true, value: it => it.tokenId },
    { id: 'owner', title: words.owner, widthPx: 110, mono: true, value: it => it.owner },
    { id: 'requester', title: words.requester, widthPx: 140, mono: true, hiddenAtFirst: true, value: it => it.requester },
    { id: 'renewers', title: words.renewers, widthPx: 100, grows: true, mono: true, value: it => it.renewers.join(', ') },
    timeColumn('expiresMs', words.expires),
    timeColumn('endsMs', words.renewableUntil),
  ]
}

type OpenDialog = { readonly kind: 'add' } | { readonly kind: 'renew' | 'remove'; readonly token: TokenView }

/** Lists delegation tokens. Their secrets are only ever copied to the clipboard, never displayed. */
export function TokensPanel({ cluster }: { readonly cluster: AccessCluster }) {
  // `server` holds the connection options for the CLI commands that the dialogs show. `readOnly` is the reason if changes are disabled.
  const { connection, readOnly, signedInServer: server } = cluster
  const state = useCall('access.tokens', { connection }, { refreshMs })
  const [openDialog, setOpenDialog] = useState<OpenDialog | null>(null)
  usePageAction({ kind: 'access', connection }, 'add-token', () => setOpenDialog({ kind: 'add' }))
  const onClose = () => setOpenDialog(null)
  const copy = useAction(async (tokenId: string) => {
    const { hmac } = await bridge.call('access.tokenSecret', { connection, tokenId })
    await copyText(tokenJaasConfig(tokenId, hmac), words.copied)
  })
  const reloadAndNotify = async (title: string, createdTokenId?: string) => {
    // The second reload follows a moment later, because the change may not have reached every broker yet.
    await reloadTwice(state.reload)
    const action = createdTokenId === undefined ? {} : { action: { label: words.copy, run: () => void copy.run(createdTokenId) } }
    toast({ level: 'info', title, detail: '', ...action })
  }
  const remove = async ({ tokenId }: TokenView) => {
    await bridge.call('access.expireToken', { connection, tokenId })
    await reloadAndNotify(words.removed)
  }
  const renew = async ({ tokenId }: TokenView, periodMs: number | null) => {
    await bridge.call('access.renewToken', { connection, tokenId, periodMs })
    await reloadAndNotify(words.renewed)
  }
  const renderTable = (tokens: readonly TokenView[]) => (
    <TokenTable tokens={tokens} readOnly={readOnly} onOpen={setOpenDialog} onCopy={copy.run} />
  )
  return (
    <>
      {copy.failure !== undefined && (
        <Banner tone="bad">
          <FailureText failure={copy.failure} />
        </Banner>
      )}
      <Loaded state={state}>
        {view =>
          view.kind === 'listed' ? (
            renderTable(view.tokens)
          ) : (
            <EmptyState title={words.missing}>{view.unsupported ?? words.missingReasons[view.kind]}</EmptyState>
          )
        }
      </Loaded>
      {openDialog?.kind === 'add' && (
        <AddDialog cluster={cluster} onClose={onClose} onDone={tokenId => reloadAndNotify(words.created, tokenId)} />
      )}
      {openDialog?.kind === 'renew' && (
        <PeriodDialog
          title={words.renewTitle}
          action={words.renewAction}
          label={words.period}
          onClose={onClose}
          command={periodMs => renewTokenCommand(periodMs, server)}
          run={periodMs => renew(openDialog.token, periodMs)}
        />
      )}
      {openDialog?.kind === 'remove' && (
        <ConfirmDialog
          title={words.removeTitle}
          isOpen
          onClose={onClose}
          action={words.removeAction}
          run={() => remove(openDialog.token)}
        >
          <p>{words.removeHint(openDialog.token.tokenId, openDialog.token.owner)}</p>
          <CommandPreview commands={[expireTokenCommand(server)]} />
        </ConfirmDialog>
      )}
    </>
  )
}

interface TableProps {
  readonly tokens: readonly TokenView[]
  readonly readOnly: string | undefined
  readonly onOpen: (openDialog: OpenDialog) => void
  readonly onCopy: (tokenId: string) => Promise<void>
}

function TokenTable({ onCopy, onOpen, readOnly, tokens }: TableProps) {
  const timeZone = useTimeZone()
  const columns = useMemo(() => buildColumns(timeZone), [timeZone])
  return (
    <DataTable
      name={words.table}
      rowNoun={words.noun}
      rows={tokens}
      columns={columns}
      storageKey="access.tokens"
      rowKey={it => it.tokenId}
      initialSorting={{ column: 'expiresMs', descending: false }}
      onOpen={token => readOnly === undefined && onOpen({ kind: 'renew', token })}
      rowMenu={token => [
        { label: words.copy, disabledReason: readOnly, run: () => void onCopy(token.tokenId) },
        { label: words.renew, disabledReason: readOnly, run: () => onOpen({ kind: 'renew', token }) },
        { label: texts.remove, tone: 'danger', disabledReason: readOnly, run: () => onOpen({ kind: 'remove', token }) },
      ]}
      tools={
        <Button disabledReason={readOnly} onClick={() => onOpen({ kind: 'add' })}>
          {words.add}
        </Button>
      }
      empty={<EmptyState title={words.none}>{words.noneHint}</EmptyState>}
    />
  )
}

const toPrincipal = (text: string): string => (text.includes(':') ? text : `User:${text}`)

interface AddProps {
  readonly cluster: AccessCluster
  readonly onDone: (tokenId: string) => Promise<void>
  readonly onClose: () => void
}

function AddDialog({ cluster, onClose, onDone }: AddProps) {
  const [owner, setOwner] = useState('')
  const [renewers, setRenewers] = useState(cluster.user ?? '')
  const buildRequest = (lifeMs: number | null) => ({
    owner: owner.trim() === '' ? null : toPrincipal(owner.trim()),
    renewers: renewers.split(',').flatMap(name => (name.trim() === '' ? [] : [toPrincipal(name.trim())])),
    lifeMs,
  })
  return (
    <PeriodDialog
      title={words.add}
      action={words.addAction}
      label={words.lifetime}
      onClose={onClose}
      command={lifeMs => createTokenCommand(buildRequest(lifeMs), cluster.signedInServer)}
      run={lifeMs =>
        bridge
          .call('access.createToken', { connection: cluster.connection, ...buildRequest(lifeMs) })
          .then(it => onDone(it.tokenId))
      }
    >
      <TextField label={words.owner} hint={words.ownerHint} value={owner} onChange={setOwner} mono />
      <TextField label={words.renewers} hint={words.renewersHint} value={renewers} onChange={setRenewers} mono />
    </PeriodDialog>
  )
}

interface PeriodProps {
  readonly title: string
  readonly action: string
  readonly label: string
  /** Builds the equivalent Kafka CLI command, which the dialog shows. A null period uses the broker's default. */
  readonly command: (periodMs: number | null) => string
  readonly run: (periodMs: number | null) => Promise<void>
  readonly onClose: () => void
  readonly children?: ReactNode
}

/** Asks for a duration: the lifetime of a new token, or the period by which one is renewed. */
function PeriodDialog({ action, children, command, label, onClose, run, title }: PeriodProps) {
  const [typed, setTyped] = useState('')
  const period = parseDurationMs(typed)
  // Null stands for an empty field, and undefined for text that is not a duration.
  const periodMs = typed.trim() === '' ? null : period.value
  const isInvalid = periodMs === undefined || (periodMs !== null && periodMs < 1)
  const submit = useAction(() => run(periodMs ?? null).then(onClose))
  return (
    <Dialog
      title={title}
      onClose={onClose}
      isOpen
      widthPx={620}
      onSubmit={() => !isInvalid && void submit.run()}
      note={submit.failure !== undefined && <FailureText failure={submit.failure} />}
      actions={
        <Button tone="primary" submits disabled={isInvalid || submit.isRunning}>
          {action}
        </Button>
      }
    >
      {children}
      <TextField
        label={label}
        hint={words.periodHint}
        error={isInvalid ? (period.ambiguity ?? words.periodWrong) : undefined}
        value={typed}
        onChange={setTyped}
      />
      <CommandPreview commands={[command(periodMs ?? null)]} />
    </Dialog>
  )
}
