/** Registers and runs the tests of a file NAME.test.js, for TestScripts in scripts_test.go. */

const tests = new Map(), failures = [];
let assertions = 0;

/** Registers a test. It runs in a new tab that shows the page, with empty storage. */
export function test(name, body, page = "/blank#pin=CODE") {
	if (tests.has(name)) throw new Error(`two tests are named "${name}"`);
	tests.set(name, { body, page });
}

/** Records a failure unless the condition is truthy. The test continues. */
export function ok(condition, message) {
	assertions++;
	if (!condition) failures.push(new Error(message).stack);
}

/** Compares two values by their JSON. */
export function equal(got, want) {
	[got, want] = [got, want].map(value => JSON.stringify(value));
	ok(got === want, `got ${got}, want ${want}`);
}

export async function list(file) {
	await import("./" + file);
	return Array.from(tests, ([name, { page }]) => ({ name, page }));
}

/** Runs one test, and returns its failures. */
async function run(file, name) {
	await import("./" + file);
	try {
		await tests.get(name).body();
	} catch (error) {
		failures.push(error?.stack ?? String(error));
	}
	return assertions || failures.length ? failures : ["the test asserts nothing"];
}

/** The next message for TestScripts: a step to perform, or the failures of the finished test. */
let message;
let stepDone;

/** Has TestScripts perform a step of view.js. */
export function askDriver(step) {
	stepDone = Promise.withResolvers();
	message.resolve(step);
	return stepDone.promise;
}

/** Starts a test, or continues it after a step. Returns the next message. */
export function advance(file, name) {
	message = Promise.withResolvers();
	if (stepDone) stepDone.resolve();
	else run(file, name).then(failures => message.resolve({ failures }), message.reject);
	return message.promise;
}
