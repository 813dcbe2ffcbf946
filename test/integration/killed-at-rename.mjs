// Loaded before `serve`. Kills the process just before a rename of a restore: the one whose number follows the "?" in this file's address.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

const { rename } = fs.promises
let left = Number(new URL(import.meta.url).search.slice(1))
let hasBegun = false
fs.promises.rename = (from, to) => {
  hasBegun ||= String(from).includes('restore.unfinished')
  if (hasBegun && (left -= 1) === 0) process.kill(process.pid, 'SIGKILL')
  return rename(from, to)
}
syncBuiltinESMExports()
