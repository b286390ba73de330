/** The messages as a part of an event's set-up file. The mail server's settings are not included. */

/** @typedef {import("../../../lib/messages.js").MailMessages} MailMessages */

/** @param {import("../../router.js").Board} board @returns {Promise<MailMessages | undefined>} a message with the default text is left out */
export async function exportMail({ api }) {
	return (await api.call("MailService/GetMailSetup")).messages;
}

/** Replaces the saved messages. @param {import("../../router.js").Board} board @param {MailMessages | undefined} data from exportMail */
export async function importMail({ api }, data) {
	const { messagesVersion } = await api.call("MailService/GetMailSetup");
	await api.call("MailService/SaveMailMessages", { messages: data, version: messagesVersion });
}
