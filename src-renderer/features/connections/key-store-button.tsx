import { FileKey } from 'lucide-react'
import { useState } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { FileButton } from '../../common/file-button.tsx'
import { Button } from '../../widgets/button.tsx'
import { TextField } from '../../widgets/fields.tsx'
import { FailureText } from '../../widgets/states.tsx'
import styles from './connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import type { Draft } from './draft.ts'
import { fieldsOfStore } from './pasted-draft.ts'

const words = dialogTexts.tls

const endings = '.p12,.pfx,.jks,.keystore,.truststore,.pem,.crt,.cer,.cert,.key,.der'
const bytesMax = 2 * 1024 * 1024

interface KeyStoreButtonProps {
  readonly draft: Draft
  /** Passwords from pasted settings, whose key store files are on another computer. */
  readonly passwords: readonly string[]
  readonly change: (patch: Partial<Draft>) => void
}

/** Reads certificates and keys from a PKCS12, JKS or PEM file into the fields. Asks for a password if the file needs one. */
export function KeyStoreButton({ draft, passwords, change }: KeyStoreButtonProps) {
  const [file, setFile] = useState<File | undefined>()
  const [password, setPassword] = useState('')
  const [outcome, setOutcome] = useState<string | Failure | undefined>()
  const read = async (chosen: File, typed: string) => {
    setFile(chosen)
    try {
      const known = [...(typed === '' ? [] : [typed]), ...passwords].slice(0, 10)
      const contents = await bridge.call('connections.readKeyStore', { content: await base64Of(chosen), passwords: known })
      change(fieldsOfStore(contents, draft))
      setOutcome(words.takenFrom(chosen.name, contents.summary))
      setFile(undefined)
      setPassword('')
    } catch (error) {
      setOutcome(failureOf(error))
    }
  }
  return (
    <div className={styles.store}>
      <FileButton label={words.store} accept={endings} onFile={chosen => void read(chosen, '')}>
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

async function base64Of(file: File): Promise<string> {
  if (file.size > bytesMax) throw new Error(words.storeTooLarge(file.name))
  const bytes = new Uint8Array(await file.arrayBuffer())
  return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))
}
