import { findSamePerson } from "../board/desk/sameperson.js";
import { equal, test } from "./harness.js";

const invitations = [
	{ id: "sibling", attendee: { name: "Rui Silva", email: "family@example.org" } },
	{ id: "longer", attendee: { name: "Ana Silva Costa", email: "costa@example.org" } },
	{ id: "ana", attendee: { name: "Ána Silva", email: "Family@example.org" } },
	{ id: "taro", attendee: { name: "山田 太郎" } },
	{ id: "anonymous" },
];
const found = async typed => (await findSamePerson(typed, async () => invitations)).map(({ id }) => id).join(" ");

test("the same name and address come before the same address", async () => {
	equal(await found({ name: "ana silva", email: " family@example.org " }), "ana sibling");
});

test("word order and spacing do not matter", async () => {
	equal(await found({ name: "Silva, Ana", email: "ana@work.example" }), "ana");
	equal(await found({ name: "山田太郎" }), "taro");
});

test("part of a name and missing details match nobody", async () => {
	equal(await found({ name: "Ana" }), "");
	equal(await found({ email: "new@example.org" }), "");
	equal(await found({}), "");
});
