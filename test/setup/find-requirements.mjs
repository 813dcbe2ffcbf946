// Finds or installs what the suites need in a child process, because the installers block and the suites that need nothing can already run.
import { spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { findElectron } from '../../src-main/setup/electron-runtime.mjs'
import { jarFolder, kafkaToolsMissing } from '../helpers/clients/kafka-jars.mjs'
import {
  findChromium,
  findDisplay,
  findFranzGo,
  findGoApplications,
  findKcat,
  findKdc,
  findLibrdkafka,
  findLoadGenerator,
  findMicrosocks,
  findPythonClients,
  findPythonTools,
  findSshd,
  findWindowsNode,
} from './requirements.mjs'

const finders = {
  chromium: findChromium,
  display: findDisplay,
  electron: say => findElectron({ say }),
  'franz-go': findFranzGo,
  'go-applications': findGoApplications,
  kafka: findKafka,
  kcat: findKcat,
  kdc: findKdc,
  librdkafka: findLibrdkafka,
  'load-generator': findLoadGenerator,
  microsocks: findMicrosocks,
  'python-clients': findPythonClients,
  'python-tools': findPythonTools,
  sshd: findSshd,
  'windows-node': findWindowsNode,
}
const thisFile = fileURLToPath(import.meta.url)

/** Resolves with the `{ path }` or `{ reason }` of each name. */
export function findRequirements(names) {
  const child = spawn(process.execPath, [thisFile, ...names], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  process.once('exit', () => child.kill())
  return new Promise(resolve => {
    child.once('message', resolve)
    child.once('close', status =>
      resolve(Object.fromEntries(names.map(name => [name, { reason: `the search for ${name} ended with status ${status}` }]))),
    )
  })
}

/** Fetches the jars before two suites do so at the same time. */
function findKafka() {
  const reason = kafkaToolsMissing()
  return reason === undefined ? { path: jarFolder() } : { reason }
}

if (process.argv[1] === thisFile) {
  const say = text => process.stdout.write(`${text}\n`)
  process.send(Object.fromEntries(process.argv.slice(2).map(name => [name, finders[name](say)])))
}
