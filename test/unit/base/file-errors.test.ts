import { expect, it } from 'vitest'
import { DiskError } from '../../../broker-core/kafka/env/disk.ts'
import { diskFullFailure, writeFailure } from '../../../src-main/base/files/file-errors.ts'

const systemError = (code: string) => Object.assign(new Error('write failed'), { code })

it.each([
  ['ENOSPC', systemError('ENOSPC')],
  ['EDQUOT', systemError('EDQUOT')],
  ['an error of the disk port', new DiskError('no-space', '/a', 'write failed')],
  ['the cause of another error', new Error('the copy failed', { cause: systemError('ENOSPC') })],
])('recognizes a full disk in %s', (_name, error) => {
  expect(writeFailure(error, 'cannot write a').failure).toMatchObject({
    reason: 'DISK_FULL',
    message: 'cannot write a: the disk is full',
  })
})

it('is not misled by a path that contains an error code', () => {
  expect(diskFullFailure(new Error('cannot open /ENOSPC/a'), 'cannot write a')).toBeUndefined()
})
