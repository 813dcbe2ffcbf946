import { describe, expect, it } from 'vitest'
import { decideMove, chooseMoveStep, type MoveRequest } from '../../../../broker-core/broker/replicas/replica-move-rules.ts'

const asked = (more: Partial<MoveRequest> = {}): MoveRequest => ({
  target: '/b',
  configured: ['/a', '/b', '/c'],
  online: ['/a', '/b', '/c'],
  cordoned: [],
  replica: 'online',
  current: '/a',
  future: undefined,
  isNameTooLong: false,
  ...more,
})
const begun = { error: 'NONE', cancelsOngoingMove: false, action: 'begin' }
const refusedWith = (error: string) => ({ error, cancelsOngoingMove: false, action: 'nothing' })

describe('AlterReplicaLogDirs of one partition (REPL-18)', () => {
  it('KIP-113: another directory starts a move; the same target again, or the current directory, changes nothing', () => {
    expect(decideMove(asked())).toEqual(begun)
    expect(decideMove(asked({ future: '/b' }))).toEqual(refusedWith('NONE'))
    expect(decideMove(asked({ target: '/a' }))).toEqual(refusedWith('NONE'))
  })

  it('KIP-113: the current directory cancels the move; a third one starts it again there', () => {
    expect(decideMove(asked({ target: '/a', future: '/b' }))).toEqual({
      error: 'NONE',
      cancelsOngoingMove: true,
      action: 'nothing',
    })
    expect(decideMove(asked({ target: '/c', future: '/b' }))).toEqual({
      error: 'NONE',
      cancelsOngoingMove: true,
      action: 'begin',
    })
  })

  it('DISK-38: unknown and failed directories, and names that are too long', () => {
    expect(decideMove(asked({ target: '/x' }))).toEqual(refusedWith('LOG_DIR_NOT_FOUND'))
    expect(decideMove(asked({ online: ['/a', '/c'] }))).toEqual(refusedWith('KAFKA_STORAGE_ERROR'))
    expect(decideMove(asked({ online: ['/a', '/b'] })), 'another one is missing').toEqual(refusedWith('KAFKA_STORAGE_ERROR'))
    expect(decideMove(asked({ replica: 'offline' }))).toEqual(refusedWith('KAFKA_STORAGE_ERROR'))
    expect(decideMove(asked({ isNameTooLong: true }))).toEqual(refusedWith('INVALID_TOPIC_EXCEPTION'))
  })

  it('KIP-1066: a cordoned directory takes nothing new; replicas in it or on their way to it stay', () => {
    const cordoned = ['/b']
    expect(decideMove(asked({ cordoned }))).toEqual(refusedWith('INVALID_REPLICA_ASSIGNMENT'))
    expect(decideMove(asked({ cordoned, replica: 'absent', current: undefined }))).toEqual(
      refusedWith('INVALID_REPLICA_ASSIGNMENT'),
    )
    expect(decideMove(asked({ cordoned, current: '/b' }))).toEqual(refusedWith('NONE'))
    expect(decideMove(asked({ cordoned, future: '/b' }))).toEqual(refusedWith('NONE'))
    expect(decideMove(asked({ cordoned, target: '/c' }))).toEqual(begun)
  })

  it('KIP-113: the directory for a replica that does not exist yet is remembered', () => {
    const none = asked({ replica: 'absent', current: undefined })
    expect(decideMove(none)).toEqual({ error: 'REPLICA_NOT_AVAILABLE', cancelsOngoingMove: false, action: 'remember' })
    expect(decideMove({ ...none, target: '/x' })).toEqual(refusedWith('LOG_DIR_NOT_FOUND'))
  })

  it('KIP-858: the copy replaces the log only when it is complete and the controller has recorded the directory', () => {
    const next = (isCaughtUp: boolean, isAsked: boolean, isInMetadata: boolean) =>
      chooseMoveStep({ isCaughtUp, isReported: isAsked, isInMetadata })
    expect(next(false, false, false)).toBe('copy')
    expect(next(true, false, false)).toBe('ask-controller')
    expect(next(true, false, true), 'on record from an earlier run').toBe('ask-controller')
    expect(next(true, true, false)).toBe('wait')
    expect(next(false, true, true), 'written to since').toBe('copy')
    expect(next(true, true, true)).toBe('swap')
  })
})
