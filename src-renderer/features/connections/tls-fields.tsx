import { useState } from 'react'
import { Checkbox, TextArea, TextField } from '../../widgets/fields.tsx'
import styles from './connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import { needsKeyPassword, type Draft } from './draft.ts'
import { KeyStoreButton } from './key-store-button.tsx'
import { SecretField } from './secret-field.tsx'
import type { FieldsProps } from './security-fields.tsx'

const words = dialogTexts.tls

/** Most clusters need trusted certificates at most. The other fields are folded until one of them is set. */
export function TlsFields(props: FieldsProps) {
  const { draft, change, problems, kept } = props
  const hasMore = isMoreSet(draft) || kept?.key === true || problems.keyPem !== undefined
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

const isMoreSet = (draft: Draft): boolean =>
  draft.certificatePem !== '' || draft.keyPem.text !== '' || draft.serverName !== '' || !draft.verifyName

const ClientCertificate = ({ draft, change, problems, kept }: FieldsProps) => (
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
      isKept={kept?.key === true}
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
