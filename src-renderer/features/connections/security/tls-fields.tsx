import { FileKey } from 'lucide-react'
import { useState } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { FileButton } from '../../../common/files/file-button.tsx'
import { Button } from '../../../widgets/controls/button.tsx'
import { Checkbox, TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import styles from '../connections.module.css'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import { needsKeyPassword, type ConnectionDraft, type FieldsProps } from '../dialog/draft.ts'
import { draftFromKeyStore } from '../dialog/pasted-draft.ts'
import { SecretField } from '../dialog/secret-field.tsx'

const words = dialogTexts.tls

/** Most clusters need only trusted certificates, if anything. The other fields stay collapsed unless one of them is set. */
export function TlsFields(props: FieldsProps) {
  const { draft, change, problems, storedSecrets } = props
  const hasMore = hasAdvancedSettings(draft) || storedSecrets?.key === true || problems.keyPem !== undefined
  const [isOpen, setOpen] = useState(hasMore)
  return (
    <>
      <TextArea
        label={words.trusted}
        rows={2}
        value={draft.caPem}
        onChange={caPem => change({ caPem })}
        placeholder={words.systemCertificates}
        error={problems.caPem}
      />
      <div className={styles.choices}>
        <Checkbox label={words.verify} checked={draft.verify} onChange={verify => change({ verify })} />
        <span className="grow" />
        <KeyStoreButton draft={draft} passwords={props.storePasswords} change={change} />
      </div>
      {!draft.verify && (
        <span className="bad" role="alert">
          {words.unverified}
        </span>
      )}
      <details className={styles.more} open={isOpen || hasMore} onToggle={event => setOpen(event.currentTarget.open)}>
        <summary>{words.more}</summary>
        <ClientCertificate {...props} />
        <ServerName {...props} />
      </details>
    </>
  )
}

const hasAdvancedSettings = (draft: ConnectionDraft): boolean =>
  draft.certificatePem !== '' || draft.keyPem.text !== '' || draft.serverName !== '' || !draft.verifyName

const ClientCertificate = ({ draft, change, problems, storedSecrets }: FieldsProps) => (
  <div className={styles.pair}>
    <TextArea
      label={words.certificate}
      rows={2}
      value={draft.certificatePem}
      onChange={certificatePem => change({ certificatePem })}
      placeholder={words.certificatePlaceholder}
      error={problems.certificatePem}
    />
    <SecretField
      label={words.key}
      rows={2}
      value={draft.keyPem}
      isStored={storedSecrets?.key === true}
      onChange={keyPem => change({ keyPem })}
      error={problems.keyPem}
    />
    {needsKeyPassword(draft) && (
      <TextField
        label={words.keyPassword}
        type="password"
        autoComplete="new-password"
        value={draft.keyPassword}
        onChange={keyPassword => change({ keyPassword })}
        error={problems.keyPassword}
      />
    )}
  </div>
)

const ServerName = ({ draft, change }: FieldsProps) => (
  <div className={styles.pair}>
    <TextField
      label={words.serverName}
      mono
      value={draft.serverName}
      onChange={serverName => change({ serverName })}
      placeholder={words.serverNamePlaceholder}
      hint={words.serverNameHint}
      disabled={!draft.verifyName}
    />
    <div className={styles.verify}>
      <Checkbox label={words.verifyName} checked={draft.verifyName} onChange={verifyName => change({ verifyName })} />
      {!draft.verifyName && <span className="warn">{words.unverifiedName}</span>}
    </div>
  </div>
)

const keyStoreExtensions = '.p12,.pfx,.jks,.keystore,.truststore,.pem,.crt,.cer,.cert,.p7b,.key,.der'
const bytesMax = 2 * 1024 * 1024

interface KeyStoreButtonProps {
  readonly draft: ConnectionDraft
  /** Key store passwords from pasted settings whose key store files are on another machine. */
  readonly passwords: readonly string[]
  readonly change: (patch: Partial<ConnectionDraft>) => void
}

/** Loads certificates and keys from a PKCS12, JKS or PEM file into the form, prompting for a password if needed. */
function KeyStoreButton({ draft, passwords, change }: KeyStoreButtonProps) {
  const [file, setFile] = useState<File | undefined>()
  const [password, setPassword] = useState('')
  const [outcome, setOutcome] = useState<string | Failure | undefined>()
  const read = async (chosen: File, typed: string) => {
    setFile(chosen)
    try {
      const known = [...(typed === '' ? [] : [typed]), ...passwords].slice(0, 10)
      const contents = await bridge.call('connections.readKeyStore', { content: await readAsBase64(chosen), passwords: known })
      change(draftFromKeyStore(contents, draft))
      setOutcome(words.takenFrom(chosen.name, contents.summary))
      setFile(undefined)
      setPassword('')
    } catch (error) {
      setOutcome(failureOf(error))
    }
  }
  return (
    <div className={styles.store}>
      <FileButton label={words.store} accept={keyStoreExtensions} onFile={chosen => void read(chosen, '')}>
        <FileKey aria-hidden />
        {words.readStore}
      </FileButton>
      {file !== undefined && (
        <div className={styles.beside}>
          <TextField
            label={words.passwordOf(file.name)}
            type="password"
            autoComplete="new-password"
            value={password}
            onChange={setPassword}
          />
          <Button disabled={password === ''} onClick={() => void read(file, password)}>
            {words.openStore}
          </Button>
        </div>
      )}
      {typeof outcome === 'string' && <span role="status">{outcome}</span>}
      {typeof outcome === 'object' && <FailureText failure={outcome} />}
    </div>
  )
}

async function readAsBase64(file: File): Promise<string> {
  if (file.size > bytesMax) throw new Error(words.storeTooLarge(file.name))
  const bytes = new Uint8Array(await file.arrayBuffer())
  return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))
}
