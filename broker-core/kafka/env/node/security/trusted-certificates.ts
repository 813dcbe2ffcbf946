import { execFile } from 'node:child_process'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import * as tls from 'node:tls'
import { Worker } from 'node:worker_threads'

/** The properties of this machine that matter for its certificates. */
export interface TrustSource {
  readonly platform: string
  readonly environment: Readonly<Record<string, string | undefined>>
  /** The text of a file; undefined when it cannot be read. */
  readonly readText: (path: string) => Promise<string | undefined>
  /** Full paths of the files in a folder; empty when it cannot be read. */
  readonly filesIn: (folder: string) => Promise<readonly string[]>
  /** The output of a system program. Rejects when the program fails or takes too long. */
  readonly output: (program: string, parameters: readonly string[]) => Promise<string>
  /** PEM texts that Node reads from the system's store; undefined when its version cannot. */
  readonly fromRuntime: () => Promise<readonly string[] | undefined>
}

/**
 * Files in which Linux distributions keep all authorities; the first that exists counts: Debian, Fedora, older Red Hat, SUSE,
 * Alpine.
 */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]
const folders = ['/etc/ssl/certs', '/etc/pki/tls/certs']

const certificatesMax = 5_000
const fileBytesMax = 16 * 1024 * 1024
const filesMax = 2_000
const readTimeoutMs = 10_000

const macKeychains = ['/System/Library/Keychains/SystemRootCertificates.keychain', '/Library/Keychains/System.keychain']
/** One certificate per line, in base64, without those that an administrator has forbidden. */
const windowsScript = [
  "$forbidden = (Get-ChildItem 'Cert:\\LocalMachine\\Disallowed','Cert:\\CurrentUser\\Disallowed').Thumbprint",
  "Get-ChildItem 'Cert:\\LocalMachine\\Root','Cert:\\CurrentUser\\Root','Cert:\\LocalMachine\\CA' |",
  'Where-Object { $forbidden -notcontains $_.Thumbprint } | ForEach-Object { [Convert]::ToBase64String($_.RawData) }',
].join('\n')

/**
 * The authorities that this system trusts, those that Node brings (Windows fetches them only when its own programs need them) and
 * those of NODE_EXTRA_CA_CERTS. As PEM, without duplicates, at most 5,000.
 */
export async function readTrustedCertificates(source: TrustSource): Promise<readonly string[]> {
  const extra = source.environment['NODE_EXTRA_CA_CERTS']
  const texts = [
    ...(extra === undefined ? [] : [await source.readText(extra)]),
    ...(await systemTexts(source)),
    ...tls.rootCertificates,
  ]
  const found = new Map<string, string>()
  for (const text of texts) {
    for (const [, body = ''] of (text ?? '').matchAll(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----([^-]+)-----END/g)) {
      const plain = body.replace(/\s+/g, '')
      if (found.size < certificatesMax && !found.has(plain)) found.set(plain, asPem(plain))
    }
  }
  return [...found.values()]
}

const asPem = (base64: string): string =>
  `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{64}/g, '$&\n').trimEnd()}\n-----END CERTIFICATE-----\n`

async function systemTexts(source: TrustSource): Promise<readonly (string | undefined)[]> {
  if (source.platform !== 'darwin' && source.platform !== 'win32') return linuxTexts(source)
  const read = await source.fromRuntime().catch(() => undefined)
  if (read !== undefined && read.length > 0) return read
  if (source.platform === 'darwin') return macTexts(source)
  const lines = await source
    .output('powershell.exe', ['-NoProfile', '-NonInteractive', '-Command', windowsScript])
    .catch(() => '')
  return lines
    .split(/\s+/)
    .filter(line => line !== '')
    .map(asPem)
}

/** The login keychain is included without being named. */
const macTexts = ({ output }: TrustSource): Promise<readonly string[]> =>
  Promise.all(
    [[], macKeychains].map(some => output('/usr/bin/security', ['find-certificate', '-a', '-p', ...some]).catch(() => '')),
  )

/** OpenSSL defines these variables, and other programs honour them too. */
async function linuxTexts({ environment, readText, filesIn }: TrustSource): Promise<readonly (string | undefined)[]> {
  const file = environment['SSL_CERT_FILE']
  const folder = environment['SSL_CERT_DIR']
  const texts: (string | undefined)[] = []
  for (const path of file ? [file] : bundles) {
    texts.push(await readText(path))
    if (texts.at(-1) !== undefined) break
  }
  for (const path of folder ? folder.split(':') : folders) {
    const files = (await filesIn(path)).filter(name => /\.(pem|crt|cer|\d+)$/i.test(name)).slice(0, filesMax)
    for (const name of files) texts.push(await readText(name))
  }
  return texts
}

/** This machine. */
export const systemTrust: TrustSource = {
  platform: process.platform,
  environment: process.env,
  async readText(path) {
    try {
      return (await stat(path)).size > fileBytesMax ? undefined : await readFile(path, 'latin1')
    } catch {
      return undefined
    }
  },
  async filesIn(folder) {
    try {
      const entries = await readdir(folder, { withFileTypes: true })
      // Links named by a hash point to other files of the folder.
      const files = entries.filter(entry => !(entry.isSymbolicLink() && /^[0-9a-f]{8}\.\d+$/.test(entry.name)))
      return files.map(entry => join(folder, entry.name)).sort()
    } catch {
      return []
    }
  },
  output: (program, parameters) =>
    new Promise((resolve, reject) => {
      const limits = { timeout: readTimeoutMs, maxBuffer: fileBytesMax, windowsHide: true }
      execFile(program, parameters, limits, (error, stdout) => (error === null ? resolve(stdout) : reject(error)))
    }),
  fromRuntime: readInThread,
}

/** The call reads the whole store at once, which takes a second on some machines, so it runs in a thread of its own. */
function readInThread(): Promise<readonly string[] | undefined> {
  if (!('getCACertificates' in tls)) return Promise.resolve(undefined)
  return new Promise((resolve, reject) => {
    const worker = new Worker(
      "require('node:worker_threads').parentPort.postMessage(require('node:tls').getCACertificates('system'))",
      { eval: true },
    )
    const timer = setTimeout(
      () => end(() => reject(new Error('the certificates of this system could not be read in time'))),
      readTimeoutMs,
    )
    const end = (settle: () => void): void => {
      clearTimeout(timer)
      void worker.terminate()
      settle()
    }
    worker.once('message', (found: readonly string[]) => end(() => resolve(found)))
    worker.once('error', error => end(() => reject(error)))
  })
}
