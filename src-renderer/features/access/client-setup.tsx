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
import accessStyles from './access.module.css'
import styles from './client-setup.module.css'
import { localTexts } from './local-texts.ts'
import { texts } from './texts.ts'
import { usePageAction } from '../../navigation/page-actions.ts'

const localAccessRoute = { kind: 'access', connection: 'local' } as const

/** Shown for a cluster without an authorizer. For the local cluster, it offers to enable security. */
export function UnsecuredCluster({ isLocal, onSecured }: { readonly isLocal: boolean; readonly onSecured: () => Promise<void> }) {
  const unsecuredTexts = texts.unsecured
  const { failure, isRunning, run } = useAction(async () => {
    await bridge.call('local.secure', {})
    await onSecured()
  })
  // A page action lets another part of the UI, such as the command palette, trigger this button.
  usePageAction(localAccessRoute, 'secure-cluster', isLocal ? () => void run() : undefined)
  return (
    <EmptyState
      title={unsecuredTexts.title}
      actions={
        isLocal && (
          <Button tone="primary" disabled={isRunning} onClick={() => void run()}>
            {isRunning ? unsecuredTexts.securing : unsecuredTexts.secure}
          </Button>
        )
      }
    >
      {isLocal ? unsecuredTexts.local : unsecuredTexts.remote}
      {failure !== undefined && <FailureText failure={failure} />}
    </EmptyState>
  )
}

const securedTexts = localTexts.secured
type Client = keyof typeof securedTexts.clients

interface SecuredProps {
  readonly security: LocalSecurity
  readonly reload: () => Promise<void>
}

/** Shows everything a client needs to authenticate with the secured local cluster. */
export function ClientSetup({ reload, security }: SecuredProps) {
  const { bootstrap, clientFolder, isPlainClosed, isUnencrypted = false } = security
  const { administrator: adminUser, application: applicationUser, names: certificateNames } = security
  const [isNameDialogOpen, setNameDialogOpen] = useState(false)
  return (
    <section className={styles.secured} aria-label={isUnencrypted ? securedTexts.unencryptedTitle : securedTexts.title}>
      <header>
        <Lock className="good" aria-hidden />
        <Headline tone="good" main={securedTexts.headline} rest={securedTexts.headlineDetail(isPlainClosed, isUnencrypted)} />
      </header>
      <dl>
        <dt>{securedTexts.address}</dt>
        <CopyableValue text={bootstrap} label={securedTexts.copyAddress} copied={securedTexts.addressCopied} />
        <dt>{securedTexts.users}</dt>
        <dd className={styles.lines}>
          <p>
            <code>{applicationUser}</code> {securedTexts.application}
          </p>
          <p>
            <code>{adminUser}</code> {securedTexts.administrator}
          </p>
        </dd>
        <dt>{securedTexts.folder}</dt>
        <CopyableValue text={clientFolder} label={securedTexts.copyFolder} copied={securedTexts.folderCopied} />
        <dt>{securedTexts.names}</dt>
        <dd>
          <code>{certificateNames.join(', ')}</code>
          <Button onClick={() => setNameDialogOpen(true)}>{securedTexts.addName}</Button>
        </dd>
        <dt>{securedTexts.plain}</dt>
        <PlaintextListener security={security} reload={reload} />
      </dl>
      <ClientSettings key={bootstrap} />
      {isNameDialogOpen && <CertificateNameDialog reload={reload} onClose={() => setNameDialogOpen(false)} />}
    </section>
  )
}

const clients = Object.keys(securedTexts.clients) as Client[]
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

/** Shows the connection settings for the chosen client library. The password is only ever copied to the clipboard, never displayed. */
function ClientSettings() {
  const [client, setClient] = useState<Client>('java')
  const displayedSettings = useCall('local.clientSettings', { client, hidesPassword: true })
  const copy = useAction(async () => {
    const { text } = await bridge.call('local.clientSettings', { client })
    await copyText(text, securedTexts.copied(securedTexts.clients[client]))
  })
  return (
    <div className={accessStyles.code}>
      <div className={accessStyles.buttons}>
        <SubTabs
          label={securedTexts.settings}
          tabs={clients.map(value => ({ value, label: securedTexts.clients[value] }))}
          value={client}
          onChange={setClient}
        />
        <span className="grow" />
        <Button tone="primary" onClick={() => void copy.run()}>
          <Copy aria-hidden />
          {securedTexts.copySettings}
        </Button>
      </div>
      {copy.failure !== undefined && <FailureText failure={copy.failure} />}
      <Loaded state={displayedSettings}>
        {({ text }) => (
          <CodeBlock label={securedTexts.settingsFor(securedTexts.clients[client])} code={text} language={languages[client]} />
        )}
      </Loaded>
    </div>
  )
}

/** Shows whether the listener without authentication is open, with a button to open or close it. */
function PlaintextListener({ reload, security: { isPlainClosed } }: SecuredProps) {
  const [isConfirming, setConfirming] = useState(false)
  const setClosed = async (isClosed: boolean) => {
    await bridge.call('local.closePlain', { isClosed })
    await reload()
  }
  const open = useAction(() => setClosed(false))
  const toggle = () => (isPlainClosed ? void open.run() : setConfirming(true))
  usePageAction(localAccessRoute, 'toggle-plaintext', toggle)
  return (
    <dd>
      <span role="status">{isPlainClosed ? securedTexts.plainClosed : securedTexts.plainOpen}</span>
      <Button onClick={toggle}>{isPlainClosed ? securedTexts.openPlain : securedTexts.closePlain}</Button>
      {open.failure !== undefined && <FailureText failure={open.failure} />}
      <ConfirmDialog
        title={securedTexts.closeTitle}
        isOpen={isConfirming}
        onClose={() => setConfirming(false)}
        action={securedTexts.closeAction}
        run={() => setClosed(true)}
      >
        {isConfirming && <PlaintextClients />}
        <p className="muted">{securedTexts.closeHint}</p>
      </ConfirmDialog>
    </dd>
  )
}

const listedClientsMax = 10

/** Lists the clients that closing the plaintext listener would disconnect. */
function PlaintextClients() {
  const state = useCall('local.permissions', {}, { refreshMs: 1_000 })
  return (
    <Loaded state={state} lines={2}>
      {({ plainClients }) => (
        <div className={styles.cutOff}>
          <b>{securedTexts.connected(plainClients.length)}</b>
          {plainClients
            .slice(0, listedClientsMax)
            .map(securedTexts.plainClient)
            .map(text => (
              <p key={text}>{text}</p>
            ))}
          {plainClients.length > listedClientsMax && <p>{securedTexts.more(plainClients.length - listedClientsMax)}</p>}
        </div>
      )}
    </Loaded>
  )
}

/** Adds a host name or address to the brokers' certificate. */
function CertificateNameDialog({ onClose, reload }: Pick<SecuredProps, 'reload'> & { readonly onClose: () => void }) {
  const [name, setName] = useState('')
  const add = useAction(async () => {
    await bridge.call('local.secure', { names: [name.trim()] })
    await reload()
    onClose()
  })
  const isEmpty = name.trim() === ''
  return (
    <Dialog
      title={securedTexts.nameTitle}
      isOpen
      onClose={onClose}
      onSubmit={() => !isEmpty && void add.run()}
      note={add.failure !== undefined && <FailureText failure={add.failure} />}
      actions={
        <Button tone="primary" submits disabled={isEmpty || add.isRunning}>
          {securedTexts.nameAction}
        </Button>
      }
    >
      <TextField label={securedTexts.name} hint={securedTexts.nameHint} value={name} onChange={setName} mono />
    </Dialog>
  )
}

const CopyableValue = ({ copied, label, text }: { readonly text: string; readonly label: string; readonly copied: string }) => (
  <dd className={styles.value}>
    <code className="cut" title={text}>
      {text}
    </code>
    <IconButton label={label} onClick={() => void copyText(text, copied)}>
      <Copy aria-hidden />
    </IconButton>
  </dd>
)
