// @ts-check
// The tests that are too slow for every commit, by subject. A test that has no subject always runs in CI.
import { appSubjects } from './subjects/app.mjs'
import { brokerSubjects } from './subjects/brokers.mjs'
import { pageSubjects } from './subjects/pages.mjs'

/**
 * @typedef {object} Subject
 * @property {readonly string[]} tests Test files, or folders whose other files are inputs too.
 * @property {readonly string[]} inputs The files and folders that these tests are about. Most of them start the whole app, but code
 *   that they use in the same way as the tests of every commit is not an input.
 * @typedef {Readonly<Record<string, Subject>>} Subjects
 */

export const commonInputs = ['package-lock.json', 'test/setup/requirements.mjs']

export const subjects = [brokerSubjects, appSubjects, pageSubjects].flatMap(it => Object.values(it))

/** @type {(path: string, filesAndFolders: readonly string[]) => boolean} */
const isAmong = (path, filesAndFolders) => filesAndFolders.some(it => `${path}/`.startsWith(`${it}/`))

/** @param {string} test */
export const findSubjects = test => subjects.filter(subject => isAmong(test, subject.tests))

/**
 * @param {string} test
 * @param {string} path
 */
export const isInput = (test, path) =>
  findSubjects(test).some(({ tests, inputs }) => isAmong(path, [...inputs, ...tests.filter(it => isAmong(test, [it]))]))
