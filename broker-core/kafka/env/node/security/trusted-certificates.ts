// Collects the certificate authorities that this machine trusts, on Linux, macOS and Windows, so that TLS connections can trust them too.
import { execFile } from 'node:child_process'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import * as tls from 'node:tls'
import { Worker } from 'node:worker_threads'

/** Access to the machine's environment, files and programs, which tests can replace. */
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
 * The files in which Linux distributions keep all authorities: Debian, Fedora, older Red Hat, SUSE and Alpine. Only the first one that
 * exists is read.
 */
const linuxBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]
const linuxFolders = ['/etc/ssl/certs', '/etc/pki/tls/certs']

const certificatesMax = 5_000
const fileBytesMax = 16 * 1024 * 1024
const filesMax = 2_000
const readTimeoutMs = 10_000

/** If no keychain is named, `security` searches the default ones, which include the user's login keychain. */
const defaultKeychains: readonly string[] = []
const macKeychains = ['/System/Library/Keychains/SystemRootCertificates.keychain', '/Library/Keychains/System.keychain']
/** A PowerShell script that prints one certificate per line in Base64, except those that an administrator has forbidden. */
const windowsScript = [
  "$forbidden = (Get-ChildItem 'Cert:\\LocalMachine\\Disallowed','Cert:\\CurrentUser\\Disallowed').Thumbprint",
  "Get-ChildItem 'Cert:\\LocalMachine\\Root','Cert:\\CurrentUser\\Root','Cert:\\LocalMachine\\CA' |",
  'Where-Object { $forbidden -notcontains $_.Thumbprint } | ForEach-Object { [Convert]::ToBase64String($_.RawData) }',
].join('\n')

/**
 * Returns the authorities of NODE_EXTRA_CA_CERTS, of the system and of Node, as PEM and without duplicates. Node's are needed because
 * Windows downloads an authority only when one of its own programs needs it.
 */
export async function readTrustedCertificates(source: TrustSource): Promise<readonly string[]> {
  const extraFile = source.environment['NODE_EXTRA_CA_CERTS']
  const texts = [
    ...(extraFile === undefined ? [] : [await source.readText(extraFile)]),
    ...(await readSystemCertificates(source)),
    ...tls.rootCertificates,
  ]
  const pemByBase64 = new Map<string, string>()
  for (const text of texts) {
    for (const [, body = ''] of (text ?? '').matchAll(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----([^-]+)-----END/g)) {
      const base64 = body.replace(/\s+/g, '')
      if (pemByBase64.size < certificatesMax && !pemByBase64.has(base64)) pemByBase64.set(base64, asPem(base64))
    }
  }
  return [...pemByBase64.values()]
}

const asPem = (base64: string): string =>
  `-----BEGIN CERTIFICATE-----\n${base64.replace(/.{64}/g, '$&\n').trimEnd()}\n-----END CERTIFICATE-----\n`

/** Returns texts with any number of PEM certificates each. On macOS and Windows, system programs are used if Node cannot read the store. */
async function readSystemCertificates(source: TrustSource): Promise<readonly (string | undefined)[]> {
  if (source.platform !== 'darwin' && source.platform !== 'win32') return readLinuxCertificates(source)
  const runtimeCertificates = await source.fromRuntime().catch(() => undefined)
  if (runtimeCertificates !== undefined && runtimeCertificates.length > 0) return runtimeCertificates
  if (source.platform === 'darwin') return readMacCertificates(source)
  const lines = await source
    .output('powershell.exe', ['-NoProfile', '-NonInteractive', '-Command', windowsScript])
    .catch(() => '')
  return lines
    .split(/\s+/)
    .filter(line => line !== '')
    .map(asPem)
}

const readMacCertificates = ({ output }: TrustSource): Promise<readonly string[]> =>
  Promise.all(
    [defaultKeychains, macKeychains].map(keychains =>
      output('/usr/bin/security', ['find-certificate', '-a', '-p', ...keychains]).catch(() => ''),
    ),
  )

/** As in OpenSSL, SSL_CERT_FILE and SSL_CERT_DIR replace the default locations. */
async function readLinuxCertificates({ environment, readText, filesIn }: TrustSource): Promise<readonly (string | undefined)[]> {
  const file = environment['SSL_CERT_FILE']
  const folder = environment['SSL_CERT_DIR']
  const texts: (string | undefined)[] = []
  for (const path of file ? [file] : linuxBundles) {
    texts.push(await readText(path))
    if (texts.at(-1) !== undefined) break
  }
  for (const path of folder ? folder.split(':') : linuxFolders) {
    const files = (await filesIn(path)).filter(name => /\.(pem|crt|cer|\d+)$/i.test(name)).slice(0, filesMax)
    for (const name of files) texts.push(await readText(name))
  }
  return texts
}

/** The real `TrustSource`. */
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
      // Skip OpenSSL's links such as `5ed36f99.0`, which are named by a hash and point to other files of the folder.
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

/** Calls `tls.getCACertificates` in a worker thread, because reading the whole store blocks for a second on some machines. */
function readInThread(): Promise<readonly string[] | undefined> {
  if (!('getCACertificates' in tls)) return Promise.resolve(undefined)
  return new Promise((resolve, reject) => {
    const worker = new Worker(
      "require('node:worker_threads').parentPort.postMessage(require('node:tls').getCACertificates('system'))",
      { eval: true },
    )
    const timer = setTimeout(
      () => finish(() => reject(new Error('the certificates of this system could not be read in time'))),
      readTimeoutMs,
    )
    const finish = (settle: () => void): void => {
      clearTimeout(timer)
      void worker.terminate()
      settle()
    }
    worker.once('message', (certificates: readonly string[]) => finish(() => resolve(certificates)))
    worker.once('error', error => finish(() => reject(error)))
  })
}
