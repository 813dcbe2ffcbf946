import { Copy, Lock } from 'lucide-react'
import { useState } from 'react'
import type { LocalSecurity } from '../../../src-main/contract/views/local-cluster.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { CodeBlock } from '../../widgets/display/code-block.tsx'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { EmptyState, FailureText, Loaded } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { useAction } from '../../widgets/use-action.ts'
import shared from './access.module.css'
import styles from './client-setup.module.css'
import { localTexts } from './local-texts.ts'
import { texts } from './texts.ts'
import { usePageAction } from '../../navigation/page-actions.ts'

const localAccess = { kind: 'access', connection: 'local' } as const

/** Shown for a cluster without an authorizer. For the local cluster, it offers to enable security. */
export function UnsecuredCluster({ isLocal, onSecured }: { readonly isLocal: boolean; readonly onSecured: () => Promise<void> }) {
  const words = texts.unsecured
  const { failure, isRunning, run } = useAction(async () => {
    await bridge.call('local.secure', {})
    await onSecured()
  })
  usePageAction(localAccess, 'secure-cluster', isLocal ? () => void run() : undefined)
  return (
    <EmptyState
      title={words.title}
      actions={
        isLocal && (
          <Button tone="primary" disabled={isRunning} onClick={() => void run()}>
            {isRunning ? words.securing : words.secure}
          </Button>
        )
      }
    >
      {isLocal ? words.local : words.remote}
      {failure !== undefined && <FailureText failure={failure} />}
    </EmptyState>
  )
}

const words = localTexts.secured
type Client = keyof typeof words.clients

/** Shows everything a client needs to authenticate with the secured local cluster. */
export function ClientSetup({ reload, security }: SecuredProps) {
  const { administrator, application, bootstrap, clientFolder, isPlainClosed, isUnencrypted = false, names } = security
  const [isNaming, setNaming] = useState(false)
  return (
    <section className={styles.secured} aria-label={isUnencrypted ? words.unencryptedTitle : words.title}>
      <header>
        <Lock className="good" aria-hidden />
        <Headline tone="good" main={words.headline} rest={words.headlineDetail(isPlainClosed, isUnencrypted)} />
      </header>
      <dl>
        <dt>{words.address}</dt>
        <Value text={bootstrap} label={words.copyAddress} copied={words.addressCopied} />
        <dt>{words.users}</dt>
        <dd className={styles.lines}>
          <p>
            <code>{application}</code> {words.application}
          </p>
          <p>
            <code>{administrator}</code> {words.administrator}
          </p>
        </dd>
        <dt>{words.folder}</dt>
        <Value text={clientFolder} label={words.copyFolder} copied={words.folderCopied} />
        <dt>{words.names}</dt>
        <dd>
          <code>{names.join(', ')}</code>
          <Button onClick={() => setNaming(true)}>{words.addName}</Button>
        </dd>
        <dt>{words.plain}</dt>
        <PlainListener security={security} reload={reload} />
      </dl>
      <ClientSettings key={bootstrap} />
      {isNaming && <NameDialog reload={reload} onClose={() => setNaming(false)} />}
    </section>
  )
}

const clients = Object.keys(words.clients) as Client[]
const languages: Readonly<Record<Client, string>> = {
  java: 'properties',
  librdkafka: 'properties',
  kcat: 'shell',
  spring: 'yaml',
  kafkajs: 'javascript',
  python: 'python',
  go: 'go',
  dotnet: 'csharp',
}

/** The password is only ever copied to the clipboard, never displayed. */
function ClientSettings() {
  const [client, setClient] = useState<Client>('java')
  const shown = useCall('local.clientSettings', { client, hidesPassword: true })
  const copy = useAction(async () => {
    const { text } = await bridge.call('local.clientSettings', { client })
    await copyText(text, words.copied(words.clients[client]))
  })
  return (
    <div className={shared.code}>
      <div className={shared.buttons}>
        <SubTabs
          label={words.settings}
          tabs={clients.map(value => ({ value, label: words.clients[value] }))}
          value={client}
          onChange={setClient}
        />
        <span className="grow" />
        <Button tone="primary" onClick={() => void copy.run()}>
          <Copy aria-hidden />
          {words.copySettings}
        </Button>
      </div>
      {copy.failure !== undefined && <FailureText failure={copy.failure} />}
      <Loaded state={shown}>
        {({ text }) => <CodeBlock label={words.settingsFor(words.clients[client])} code={text} language={languages[client]} />}
      </Loaded>
    </div>
  )
}

function PlainListener({ reload, security: { isPlainClosed } }: SecuredProps) {
  const [isConfirming, setConfirming] = useState(false)
  const setClosed = async (isClosed: boolean) => {
    await bridge.call('local.closePlain', { isClosed })
    await reload()
  }
  const open = useAction(() => setClosed(false))
  const toggle = () => (isPlainClosed ? void open.run() : setConfirming(true))
  usePageAction(localAccess, 'toggle-plaintext', toggle)
  return (
    <dd>
      <span role="status">{isPlainClosed ? words.plainClosed : words.plainOpen}</span>
      <Button onClick={toggle}>{isPlainClosed ? words.openPlain : words.closePlain}</Button>
      {open.failure !== undefined && <FailureText failure={open.failure} />}
      <ConfirmDialog
        title={words.closeTitle}
        isOpen={isConfirming}
        onClose={() => setConfirming(false)}
        action={words.closeAction}
        run={() => setClosed(true)}
      >
        {isConfirming && <PlainClients />}
        <p className="muted">{words.closeHint}</p>
      </ConfirmDialog>
    </dd>
  )
}

const listedClientsMax = 10

function PlainClients() {
  const state = useCall('local.permissions', {}, { refreshMs: 1_000 })
  return (
    <Loaded state={state} lines={2}>
      {({ plainClients }) => (
        <div className={styles.cutOff}>
          <b>{words.connected(plainClients.length)}</b>
          {plainClients
            .slice(0, listedClientsMax)
            .map(words.plainClient)
            .map(text => (
              <p key={text}>{text}</p>
            ))}
          {plainClients.length > listedClientsMax && <p>{words.more(plainClients.length - listedClientsMax)}</p>}
        </div>
      )}
    </Loaded>
  )
}

interface SecuredProps {
  readonly security: LocalSecurity
  readonly reload: () => Promise<void>
}

function NameDialog({ onClose, reload }: Pick<SecuredProps, 'reload'> & { readonly onClose: () => void }) {
  const [name, setName] = useState('')
  const add = useAction(async () => {
    await bridge.call('local.secure', { names: [name.trim()] })
    await reload()
    onClose()
  })
  const isEmpty = name.trim() === ''
  return (
    <Dialog
      title={words.nameTitle}
      isOpen
      onClose={onClose}
      onSubmit={() => !isEmpty && void add.run()}
      note={add.failure !== undefined && <FailureText failure={add.failure} />}
      actions={
        <Button tone="primary" submits disabled={isEmpty || add.isRunning}>
          {words.nameAction}
        </Button>
      }
    >
      <TextField label={words.name} hint={words.nameHint} value={name} onChange={setName} mono />
    </Dialog>
  )
}

const Value = ({ copied, label, text }: { readonly text: string; readonly label: string; readonly copied: string }) => (
  <dd className={styles.value}>
    <code className="cut" title={text}>
      {text}
    </code>
    <IconButton label={label} onClick={() => void copyText(text, copied)}>
      <Copy aria-hidden />
    </IconButton>
  </dd>
)
