import { KeyStoreProblem, type StoreContents } from '../../broker-core/kafka/env/key-stores.ts'
import { nodeKeyStores } from '../../broker-core/kafka/env/node/certificates/key-store.ts'
import { readPemKey } from '../../broker-core/kafka/env/node/certificates/private-key.ts'
import { badInput } from '../base/failures.ts'

export type { StoreContents } from '../../broker-core/kafka/env/key-stores.ts'

/** Reads a key store, PEM text or certificate that the user chose. If it is unusable, rejects with BAD_INPUT and a hint. */
export const readKeyStore = (bytes: Uint8Array, password: string | null, keyPassword?: string | null): Promise<StoreContents> =>
  withBadInputErrors(nodeKeyStores.read(bytes, password, keyPassword))

/** The private key of a PEM text, decrypted, as PKCS#8. Rejects with BAD_INPUT if there is none or the password is wrong. */
export const decryptPemKey = (text: string, password: string | null): Promise<string> =>
  withBadInputErrors(readPemKey(text, password))

/** Reports a problem with the user's file or password as BAD_INPUT. Other errors are passed on. */
async function withBadInputErrors<T>(reading: Promise<T>): Promise<T> {
  try {
    return await reading
  } catch (error) {
    throw error instanceof KeyStoreProblem ? badInput(error.message, error.hint) : error
  }
}
