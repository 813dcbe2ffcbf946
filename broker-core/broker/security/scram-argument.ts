import { fromBase64 } from '../../kafka/base/bytes/base64.ts'
import type { HashName } from '../../kafka/env/digest.ts'
import type { Env } from '../../kafka/env/env.ts'
import { ConfigError } from '../config/config-error.ts'
import type { MetadataRecord } from '../controller/metadata-records.ts'
import { saltedPasswordKeys, storedPassword } from './sign-in/scram-server.ts'

const mechanisms: Readonly<Record<string, { readonly mechanism: number; readonly hash: HashName }>> = {
  'SCRAM-SHA-256': { mechanism: 1, hash: 'sha-256' },
  'SCRAM-SHA-512': { mechanism: 2, hash: 'sha-512' },
}
const fieldNames = ['name', 'password', 'saltedpassword', 'salt', 'iterations']
const iterationsDefault = 4096
const iterationsMax = 16_384
const saltBytes = 26

/**
 * Parses an argument of `kafka-storage format --add-scram` (KIP-900), such as `SCRAM-SHA-256=[name=alice,password=…]`, into the metadata
 * record that creates the user. Throws a ConfigError, whose message never contains the password.
 */
export function scramArgument(text: string, env: Pick<Env, 'digest' | 'random'>): MetadataRecord {
  const [, mechanismName = '', fieldList] = /^\s*([^=]*)=\[(.*)\]\s*$/s.exec(text) ?? []
  if (fieldList === undefined) throw new ConfigError('--add-scram takes SCRAM-SHA-256=[name=NAME,password=PASSWORD]')
  const algorithm = Object.hasOwn(mechanisms, mechanismName) ? mechanisms[mechanismName] : undefined
  if (algorithm === undefined) throw new ConfigError(`The add-scram mechanism ${mechanismName} is not supported.`)
  const fields = parseFields(fieldList)
  const name = fields.get('name') ?? ''
  if (name === '') throw new ConfigError("You must supply 'name' to add-scram")
  const iterations = Number(fields.get('iterations') ?? iterationsDefault)
  if (!Number.isInteger(iterations) || iterations < iterationsDefault || iterations > iterationsMax)
    throw new ConfigError(`The 'iterations' value must be from ${iterationsDefault} to ${iterationsMax} for add-scram`)
  const salt = fields.has('salt') ? decodeBase64Field(fields, 'salt') : env.random.bytes(saltBytes)
  const password = fields.get('password')
  const credentials =
    password === undefined
      ? { salt, iterations, ...saltedPasswordKeys(algorithm.hash, decodeBase64Field(fields, 'saltedpassword'), env.digest) }
      : storedPassword(algorithm.hash, password, { salt, iterations }, env)
  return { type: 'UserScramCredentialRecord', name, mechanism: algorithm.mechanism, ...credentials }
}

/** Parses `name=alice,password="secret"`, where the quotes are optional, and checks that the fields define a password. */
function parseFields(text: string): ReadonlyMap<string, string> {
  const fields = new Map(
    text.split(',').map(part => {
      const equalsIndex = part.indexOf('=')
      const value = part.slice(equalsIndex + 1).trim()
      return [part.slice(0, Math.max(equalsIndex, 0)).trim(), value.replace(/^"(.*)"$/, '$1')]
    }),
  )
  const unknownNames = [...fields.keys()].filter(name => !fieldNames.includes(name))
  if (unknownNames.length > 0) throw new ConfigError(`Unknown SCRAM configurations: ${unknownNames.join(', ')}`)
  if (!fields.has('password') && !fields.has('saltedpassword'))
    throw new ConfigError("You must supply one of 'password' or 'saltedpassword' to add-scram")
  if (!fields.has('password') && !fields.has('salt'))
    throw new ConfigError("You must supply 'salt' with 'saltedpassword' to add-scram")
  return fields
}

function decodeBase64Field(fields: ReadonlyMap<string, string>, name: string): Uint8Array {
  const bytes = fromBase64(fields.get(name) ?? '')
  if (bytes === undefined || bytes.length === 0) throw new ConfigError(`The '${name}' value for add-scram must be in Base64`)
  return bytes
}
