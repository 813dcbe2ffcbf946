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

/**
 * The TLS fields of the connection dialog. `draft` is the dialog's input, and `problems` has the validation error of each field. Most
 * clusters need only trusted certificates, if anything, so the other fields stay collapsed unless one of them is set.
 */
export function TlsFields(props: FieldsProps) {
  const { draft, change, problems, storedSecrets } = props
  const needsAdvancedFields = hasAdvancedSettings(draft) || storedSecrets?.key === true || problems.keyPem !== undefined
  const [isOpen, setOpen] = useState(needsAdvancedFields)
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
      <details className={styles.more} open={isOpen || needsAdvancedFields} onToggle={event => setOpen(event.currentTarget.open)}>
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
const passwordsTriedMax = 10

interface KeyStoreButtonProps {
  readonly draft: ConnectionDraft
  /** Passwords to try on the chosen file. They come from client settings that the user has pasted. */
  readonly passwords: readonly string[]
  readonly change: (patch: Partial<ConnectionDraft>) => void
}

/** Loads certificates and keys from a PKCS12, JKS or PEM file into the form, prompting for a password if needed. */
function KeyStoreButton({ draft, passwords, change }: KeyStoreButtonProps) {
  // The chosen file stays here until it has been read, so that the user can retry with a password.
  const [pendingFile, setPendingFile] = useState<File | undefined>()
  const [password, setPassword] = useState('')
  // A string is the success message.
  const [outcome, setOutcome] = useState<string | Failure | undefined>()
  const read = async (chosenFile: File, typedPassword = '') => {
    setPendingFile(chosenFile)
    try {
      const candidates = [...(typedPassword === '' ? [] : [typedPassword]), ...passwords].slice(0, passwordsTriedMax)
      const contents = await bridge.call('connections.readKeyStore', {
        content: await readAsBase64(chosenFile),
        passwords: candidates,
      })
      change(draftFromKeyStore(contents, draft))
      setOutcome(words.takenFrom(chosenFile.name, contents.summary))
      setPendingFile(undefined)
      setPassword('')
    } catch (error) {
      setOutcome(failureOf(error))
    }
  }
  return (
    <div className={styles.store}>
      <FileButton label={words.store} accept={keyStoreExtensions} onFile={chosenFile => void read(chosenFile)}>
        <FileKey aria-hidden />
        {words.readStore}
      </FileButton>
      {pendingFile !== undefined && (
        <div className={styles.beside}>
          <TextField
            label={words.passwordOf(pendingFile.name)}
            type="password"
            autoComplete="new-password"
            value={password}
            onChange={setPassword}
          />
          <Button disabled={password === ''} onClick={() => void read(pendingFile, password)}>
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
