// `npm run package:python` writes the wheel for this machine to `dist`. See runtime.mjs for the options.
import { fail } from '../../src-main/setup/steps.mjs'
import { forEachRuntime, parsePackageOptions, reportArtifact } from '../runtime/runtime.mjs'
import { writeWheel } from './wheel.mjs'

try {
  const options = parsePackageOptions()
  await forEachRuntime(options, async runtime => reportArtifact(await writeWheel(runtime, options.outDirectory)))
} catch (error) {
  fail(error.message)
}
